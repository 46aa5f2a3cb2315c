/**
 * The agent that pauses and kills a container. Signals can't do that: the first process of a container ignores SIGSTOP
 * and SIGKILL from inside. So it holds every thread with ptrace, for which Node.js has no binding. When it ends, the
 * kernel lets them go on.
 *
 * Its arguments: the container's id, and after how many seconds of silence it ends. It answers each line with one line.
 * It needs no Perl module.
 */
export const tracerScript = String.raw`
my ($container, $silence) = @ARGV;
my ($SETOPTIONS, $SEIZE, $INTERRUPT, $EXITKILL) = (0x4200, 0x4206, 0x4207, 0x100000);
my %held;
sub content { open(my $file, '<', $_[0]) or return ''; read($file, my $text, 8192); $text }
sub numbers { opendir(my $folder, $_[0]) or return; grep { /^\d+$/ } readdir $folder }
sub state_of { content("/proc/$_[0]/stat") =~ /.*\) (\S)/s ? $1 : 'X' }
sub answer { syswrite(STDOUT, "$_[0]\n") }
# The number of the system call, by the ELF header's machine: x86-64 or Arm.
my $call = { 62 => 101, 183 => 117 }->{unpack 'x18 v', content('/proc/self/exe')} or die "unknown processor\n";
sub ptrace { syscall($call, $_[0], 0 + $_[1], 0, 0 + $_[2]) == 0 }
# To hold the runtime, while it starts a probe, would block it.
sub processes {
  grep { index(content("/proc/$_/cgroup"), $container) >= 0 && content("/proc/$_/comm") !~ /^runc/ } numbers('/proc')
}
sub probe {
  my ($first) = processes() or return 'it sees no process of the container';
  my $ids = join ':', content("/proc/$first/status") =~ /^[UG]id:\s+(\d+)/mg;
  ptrace($SEIZE, $first) ? 'ok' : "ptrace of a process of the user $ids: $!"
}
# A thread in state D waits for the kernel, and stops before it runs any code of its own.
sub is_paused { (grep { state_of($_) eq 't' } keys %held) && !grep { state_of($_) !~ /[tDZX]/ } keys %held }
sub hold {
  my $problem = 'its threads did not stop';
  for (1 .. 300) {
    my $was_paused = is_paused();
    my @free = grep { !$held{$_} && state_of($_) !~ /[ZX]/ } map { numbers("/proc/$_/task") } processes();
    return 'ok' if $was_paused && !@free;
    for my $thread (@free) {
      if (ptrace($SEIZE, $thread)) { $held{$thread} = ptrace($INTERRUPT, $thread) } else { $problem = "ptrace: $!" }
    }
    select(undef, undef, undef, 0.01);
  }
  $problem
}
sub doom {
  for my $thread (keys %held) {
    select(undef, undef, undef, 0.01) until ptrace($SETOPTIONS, $thread, $EXITKILL) || state_of($thread) =~ /[ZX]/ || ++$tries > 300;
  }
}
# A child holds the threads, and lets them go by ending. PTRACE_DETACH could swallow a signal.
until ($?) {
  my $child = fork // die "fork: $!\n";
  if ($child) { waitpid($child, 0); next }
  while (1) {
    alarm $silence;
    my $line = '';
    sysread(STDIN, $line, 1, length $line) or exit 1 until chomp $line;
    alarm $silence;
    if ($line eq 'state') { answer(is_paused() ? 'paused' : 'running'); next }
    my $result = $line eq 'probe' ? probe() : $line eq 'resume' ? 'ok' : hold();
    doom() if $line eq 'kill' && $result eq 'ok';
    answer($result);
    exit 0 unless $line eq 'pause' && $result eq 'ok';
  }
}
# Its container ends once it has seen the agent come and go.
sleep 1 if time - $^T < 2;`;

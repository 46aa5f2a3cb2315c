/** A SELECT changes data if it calls a function that does, and the server doesn't tell. So find such calls. */
import type { Token } from './tokens.ts';

const wordsIn = (text: string): ReadonlySet<string> => new Set(text.trim().toUpperCase().split(/\s+/));

/** Keywords that may stand before a bracket, and built-in functions that change no data. Any other may. */
const harmless = wordsIn(`
  against all and any array as between by case cast conflict cube distinct else except exists explain filter from
  group grouping having ilike in index intersect interval is join key lateral like limit match materialized not offset
  on only or over partition recursive returning rollup row select set sets some then union using value values when
  where with zone copy
  binary bit char character datetime decimal numeric time timestamp timestamptz varchar varying
  array_agg avg bit_and bit_or bool_and bool_or count cume_dist dense_rank every first_value group_concat lag
  last_value lead max min mode nth_value ntile percent_rank percentile_cont percentile_disc rank row_number stddev
  string_agg sum variance
  abs ceil ceiling coalesce convert div exp floor greatest if ifnull isnull least ln log mod nullif pow power rand
  random round sign sqrt trunc truncate
  ascii bin_to_uuid btrim char_length chr concat concat_ws decode encode field find_in_set format hashtext hex initcap
  instr lcase left length locate lower lpad ltrim md5 octet_length position quote_ident repeat replace reverse right
  rpad rtrim sha1 sha2 sha256 split_part starts_with strpos substr substring substring_index translate trim ucase unhex
  upper uuid uuid_to_bin gen_random_uuid
  age clock_timestamp convert_tz curdate current_date current_timestamp date date_add date_format date_part date_sub
  date_trunc datediff day extract from_unixtime hour make_interval month now statement_timestamp sysdate timestampadd
  timestampdiff timezone to_char to_date to_timestamp transaction_timestamp unix_timestamp utc_timestamp year
  array_append array_cat array_length array_position array_remove array_to_json array_to_string cardinality
  generate_series row_to_json string_to_array to_json to_jsonb unnest
  plainto_tsquery to_tsquery to_tsvector ts_rank websearch_to_tsquery
  connection_id current_database current_schema current_schemas current_setting current_user currval database
  format_type found_rows last_insert_id lastval pg_backend_pid pg_is_in_recovery pg_sleep pg_table_is_visible
  pg_typeof row_count schema set_config sleep to_regclass to_regtype user version
`);
const harmlessFamilies = /^(?:JSONB?|REGEXP|PG_GET)_/;

/** After these a name with a bracket is an alias, a table or a type, with its columns or its size. */
const beforeOthers = wordsIn('as ) : with recursive');

/** The name of the first function that may change data. `tables` are the places of names that are no functions. */
export function firstUnknownCall(tokens: readonly Token[], tables: ReadonlySet<number>): string | undefined {
  return tokens.find(
    ({ word, name }, at) =>
      name !== undefined &&
      tokens[at + 1]?.word === '(' &&
      !harmless.has(word) &&
      !harmlessFamilies.test(word) &&
      !beforeOthers.has(tokens[at - 1]?.word ?? '') &&
      !tables.has(at),
  )?.name;
}

import '../delayed-job-varies/api.mjs';

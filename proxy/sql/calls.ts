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
  regexp_count regexp_instr regexp_like regexp_match regexp_matches regexp_replace regexp_split_to_array
  regexp_split_to_table regexp_substr
  pg_get_constraintdef pg_get_expr pg_get_functiondef pg_get_indexdef pg_get_keywords pg_get_serial_sequence
  pg_get_triggerdef pg_get_userbyid pg_get_viewdef
`);
/** What follows `json_` or `jsonb_` in a built-in. Applications give their own functions that prefix too. */
const ofJson = wordsIn(`
  agg array array_append array_elements array_elements_text array_insert array_length arrayagg build_array build_object
  contains contains_path depth each each_text exists extract extract_path extract_path_text insert keys length
  merge_patch merge_preserve object object_agg object_keys objectagg overlaps path_exists path_match path_query
  path_query_array path_query_first populate_record populate_recordset pretty query quote remove replace search set
  strip_nulls table to_record to_recordset type typeof unquote valid value
`);

/** A function in a schema of the user's is the user's, whatever its name is. */
function isBuiltIn(tokens: readonly Token[], at: number): boolean {
  if (tokens[at - 1]?.word === '.' && tokens[at - 2]?.word !== 'PG_CATALOG') return false;
  const word = tokens[at]?.word ?? '';
  return harmless.has(word) || ofJson.has(/^JSONB?_(.+)/.exec(word)?.[1] ?? '');
}

/** After these a name with a bracket is an alias, a table or a type, with its columns or its size. */
const beforeOthers = wordsIn('as ) : with recursive');

/** The name of the first function that may change data. `tables` are the places of names that are no functions. */
export function firstUnknownCall(tokens: readonly Token[], tables: ReadonlySet<number>): string | undefined {
  return tokens.find(
    ({ name }, at) =>
      name !== undefined &&
      tokens[at + 1]?.word === '(' &&
      !isBuiltIn(tokens, at) &&
      !beforeOthers.has(tokens[at - 1]?.word ?? '') &&
      !tables.has(at),
  )?.name;
}

/**
 * Notices the parameters that a route has not read. Any of them may change what a customer pays, unless it is listed
 * here. So a route reads only what it carries out, and never copies its parameters as a whole.
 */
import { wordsIn } from './blanks.ts';
import type { Params } from './params.ts';

/**
 * They shape a form or a receipt, or matter only after time has passed. An account without registrations adds no tax.
 */
const harmless = wordsIn(`
  adaptive_pricing adjustable_quantity after_expiration allow_promotion_codes allow_redisplay
  allowed_payment_method_types automatic_payment_methods automatic_tax billing_address_collection billing_mode
  branding_settings business_profile cancellation_details confirmation_method consent_collection custom_fields
  custom_text customer_update cvc default_return_url error_on_requires_action excluded_payment_method_types exp_month
  exp_year expand features flow_data footer invoice_creation invoice_prefix limit login_page mandate_data name_collection
  off_session optional_items payment_behavior payment_method_configuration payment_method_types
  payment_settings phone_number_collection radar_options redirect_on_completion request_three_d_secure
  saved_payment_method_options setup_future_usage shipping_address_collection submit_type tax tax_code tax_exempt
  tax_id_collection tax_id_data trial_settings type use_stripe_sdk`);

/** These say what the stand-in does anyway. */
const usual =
  /^(?:\w+=(?:false)?|balance=0|collection_method=charge_automatically|billing_scheme=per_unit|usage_type=licensed|proration_behavior=(?:none|create_prorations)|billing_cycle_anchor=unchanged)$/i;

export interface Watched {
  readonly params: Params;
  /** Without positions in lists, as in `line_items.tax_rates`. `ignored`: such names, or single words of them. */
  unread(ignored: readonly string[]): readonly string[];
}

export function watched(given: Params): Watched {
  const read = new Set<string>();
  const watch = (params: Params, path: readonly string[]): Params =>
    new Proxy(params, {
      get(_, key) {
        const [value, inner] = [params[String(key)], [...path, String(key)]];
        read.add(inner.join('.'));
        return typeof value === 'object' ? watch(value, inner) : value;
      },
    });
  const unreadIn = (params: Params, path: readonly string[], ignored: readonly string[]): readonly string[] =>
    Object.entries(params).flatMap(([key, value]) => {
      const inner = [...path, key];
      const name = inner.filter((one) => !/^\d+$/.test(one)).join('.');
      if (harmless.includes(key) || ignored.includes(key) || ignored.includes(name)) return [];
      if (typeof value === 'object') return unreadIn(value, inner, ignored);
      return read.has(inner.join('.')) || usual.test(`${key}=${value}`) ? [] : name;
    });
  return { params: watch(given, []), unread: (ignored) => [...new Set(unreadIn(given, [], ignored))] };
}

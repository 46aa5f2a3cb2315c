/**
 * Each kind of object, with the fields that Stripe always sends. `types.deep.test.ts` holds them to its SDK's types.
 */

export const wordsIn = (text: string): readonly string[] => text.trim().split(/\s+/);

const each = (value: unknown, names: string): object => Object.fromEntries(wordsIn(names).map((name) => [name, value]));
export const nulls = (names: string): object => each(null, names);

const billing_details = nulls('address email name phone tax_id');
const automatic_tax = { enabled: false, ...nulls('disabled_reason liability provider status') };
const issuer = { type: 'self' };
const ofIntent = {
  payment_method_types: ['card'],
  ...nulls(`allowed_payment_method_types application automatic_payment_methods cancellation_reason customer
    customer_account description excluded_payment_method_types next_action on_behalf_of payment_method
    payment_method_configuration_details payment_method_options`),
};

/** `id` is how its ids begin. */
export const blanks = {
  account: {
    id: 'acct',
    type: 'standard',
    country: 'US',
    default_currency: 'usd',
    email: null,
    settings: {
      branding: nulls('icon logo primary_color secondary_color'),
      card_payments: nulls(
        'statement_descriptor_prefix statement_descriptor_prefix_kana statement_descriptor_prefix_kanji',
      ),
      dashboard: nulls('display_name timezone'),
      payments: nulls(`statement_descriptor statement_descriptor_kana statement_descriptor_kanji
        statement_descriptor_prefix_kana statement_descriptor_prefix_kanji`),
    },
    ...each(true, 'charges_enabled details_submitted payouts_enabled'),
  },
  'billing_portal.configuration': { id: 'bpc', active: true, is_default: true },
  'billing_portal.session': { id: 'bps', ...nulls('customer_account flow locale on_behalf_of return_url') },
  charge: {
    id: 'ch',
    billing_details,
    paid: true,
    status: 'succeeded',
    ...each(0, 'amount_captured amount_refunded'),
    ...each(false, 'captured disputed refunded'),
    ...nulls(`application application_fee application_fee_amount balance_transaction calculated_statement_descriptor
      failure_balance_transaction failure_code failure_message fraud_details on_behalf_of outcome receipt_email
      receipt_number receipt_url review shipping source source_transfer statement_descriptor
      statement_descriptor_suffix transfer_data transfer_group`),
  },
  'checkout.session': {
    id: 'cs_test',
    automatic_tax,
    status: 'open',
    payment_status: 'unpaid',
    payment_method_types: ['card'],
    custom_text: nulls('after_submit shipping_address submit terms_of_service_acceptance'),
    total_details: each(0, 'amount_discount amount_shipping amount_tax'),
    ...each([], 'custom_fields discounts shipping_options'),
    ...nulls(`adaptive_pricing after_expiration allow_promotion_codes allowed_payment_method_types
      billing_address_collection cancel_url client_reference_id client_secret collected_information consent
      consent_collection currency_conversion customer_account customer_creation customer_details customer_email
      integration_identifier invoice invoice_creation locale managed_payments origin_context payment_intent
      payment_link payment_method_collection payment_method_configuration_details payment_method_options permissions
      recovered_from saved_payment_method_options setup_intent shipping_address_collection shipping_cost submit_type
      subscription success_url ui_mode wallet_options`),
  },
  customer: {
    id: 'cus',
    balance: 0,
    delinquent: false,
    invoice_settings: nulls('custom_fields default_payment_method footer rendering_options'),
    ...nulls('address currency default_source description discount email name phone shipping'),
  },
  invoice: {
    id: 'in',
    automatic_tax,
    issuer,
    status: 'open',
    billing_reason: 'subscription_create',
    collection_method: 'charge_automatically',
    payment_settings: nulls('default_mandate payment_method_options payment_method_types'),
    status_transitions: nulls('finalized_at marked_uncollectible_at paid_at voided_at'),
    ...each(false, 'attempted paid'),
    ...each([], 'default_tax_rates discounts'),
    ...each(
      0,
      `amount_overpaid amount_paid amount_shipping attempt_count post_payment_credit_notes_amount
      pre_payment_credit_notes_amount starting_balance`,
    ),
    ...nulls(`account_country account_name account_tax_ids application automatically_finalizes_at custom_fields
      customer_account customer_address customer_name customer_phone customer_shipping customer_tax_exempt
      default_payment_method default_source description due_date effective_at ending_balance footer from_invoice
      hosted_invoice_url invoice_pdf last_finalization_error latest_revision next_payment_attempt number on_behalf_of
      payment_intent receipt_number rendering shipping_cost shipping_details statement_descriptor
      subtotal_excluding_tax test_clock total_discount_amounts total_excluding_tax total_pretax_credit_amounts
      total_taxes webhooks_delivered_at`),
  },
  item: { id: 'li', adjustable_quantity: null, amount_discount: 0, amount_tax: 0 },
  line_item: {
    id: 'il',
    discountable: true,
    discounts: [],
    ...nulls('discount_amounts parent pretax_credit_amounts quantity_decimal taxes'),
  },
  payment_intent: {
    id: 'pi',
    ...ofIntent,
    ...each('automatic', 'capture_method confirmation_method'),
    ...each(0, 'amount_capturable amount_received'),
    ...nulls(`application_fee_amount canceled_at last_payment_error latest_charge managed_payments payment_record
      processing receipt_email review setup_future_usage shipping source statement_descriptor
      statement_descriptor_suffix transfer_group`),
  },
  payment_method: { id: 'pm', type: 'card', billing_details, ...nulls('customer customer_account') },
  price: {
    id: 'price',
    active: true,
    billing_scheme: 'per_unit',
    ...nulls('custom_unit_amount lookup_key nickname tax_behavior tiers_mode transform_quantity'),
  },
  product: {
    id: 'prod',
    active: true,
    type: 'service',
    ...each([], 'images marketing_features'),
    ...nulls('default_price description package_dimensions shippable tax_details url'),
  },
  refund: {
    id: 're',
    status: 'succeeded',
    ...nulls(`application balance_transaction customer customer_account payment_method reason receipt_number
      source_transfer_reversal transfer_reversal`),
  },
  setup_intent: {
    id: 'seti',
    ...ofIntent,
    usage: 'off_session',
    ...nulls('last_setup_error latest_attempt mandate single_use_mandate'),
  },
  subscription: {
    id: 'sub',
    automatic_tax,
    billing_mode: { flexible: null, type: 'classic' },
    cancel_at_period_end: false,
    collection_method: 'charge_automatically',
    invoice_settings: { issuer, ...nulls('account_tax_ids custom_fields description footer') },
    ...each([], 'billing_schedules discounts'),
    ...nulls(`application application_fee_percent billing_cycle_anchor_config billing_thresholds cancel_at canceled_at
      cancellation_details customer_account days_until_due default_payment_method default_source description ended_at
      managed_payments next_pending_invoice_item_invoice on_behalf_of pause_collection payment_settings
      pending_invoice_item_interval pending_setup_intent pending_update schedule test_clock transfer_data trial_end
      trial_settings trial_start`),
  },
  subscription_item: { id: 'si', ...each([], 'discounts tax_rates'), ...nulls('billing_thresholds current_trial') },
};

-- An invoice is for an order of the same customer.
select i.customer, o.customer as owner from billing.invoices i
left join orders o on o.id = i.order_id
where o.customer is not i.customer;

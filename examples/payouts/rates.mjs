// Knows the exchange rate.
import { serve } from './http.mjs';

serve(() => ({ rate: 1.25 }));

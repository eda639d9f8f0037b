// The API has integers of 64 bits. An object that is read, edited and written back must keep all their digits.

/** Reads integers beyond 2^53 as `bigint`, in browsers that give a reviver the source text. */
export const parseExact = (text: string): unknown =>
  JSON.parse(text, (_, value, context?: { readonly source?: string }) =>
    typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(context?.source ?? '')
      ? BigInt(context?.source ?? '')
      : value,
  );

export const formatExact = (value: unknown): string =>
  JSON.stringify(value, (_, each) =>
    typeof each === 'bigint' ? (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(String(each)) : each,
  );

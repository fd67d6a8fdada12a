using System.Globalization;
using Akka.Serialization;
using Akka.Smr.Fidelity;
using Akka.Smr.Values.Keys;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Canonical;

/// <summary>
/// Orders the keys of a <see cref="SortedCopy"/>. They have the order of the bytes which the message's serializer writes for them, as in
/// <see cref="CanonicalOrder"/>. So a change to the code that keeps the compared bytes of a message also keeps the order. Outside JSON,
/// scalars have their natural order.
/// </summary>
internal sealed class KeyOrder(Akka.Serialization.Serialization serialization, object message)
{
    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    public TItem[] Sort<TItem, TKey>(IEnumerable<TItem> items, Func<TItem, TKey> keyOf)
    {
        var (own, key) = (PayloadSerializers.For(serialization, message), TypeModel.Of(typeof(TKey)));
        if (own.GetType() == typeof(NewtonSoftJsonSerializer))
        {
            return key.Type == typeof(string) ? SortByText(static one => Newtonsoft.Json.JsonConvert.ToString((string)one))
                : key.Type.IsPrimitive || key.Type == typeof(Guid) ? SortByText(static one => Convert.ToString(one, Invariant)!)
                : SortByText(one => Convert.ToHexString(ComparisonForm.Of(JsonOf(one))));
        }

        if (key.Kind == TypeKind.Scalar)
            return [.. items.OrderBy(keyOf, StringComparer.Ordinal as IComparer<TKey>)];
        try
        {
            return Akka.Serialization.Serialization.WithTransport(
                serialization.System, () => SortByText(one => Convert.ToHexString(own.ToBinary(one))));
        }
        catch (Exception refused) when (!NonDeterministicFailure.InHandler(refused))
        {
            // The serializer accepts only whole messages.
            return SortByText(one => RequestFingerprint.Of(serialization, one).SetMembers.ToString("x16", Invariant));
        }

        TItem[] SortByText(Func<object, string> textOf) =>
            [.. items.OrderBy(item => keyOf(item) is { } one ? textOf(one) : "", StringComparer.Ordinal)];
    }

    // In an array, the key is written as JSON even if a node binds its type to another serializer.
    private ReadOnlySpan<byte> JsonOf(object key) =>
        UserPayload.Encode(serialization, new[] { key }, PayloadUse.Request, PayloadFormatVersion.Fourth);
}

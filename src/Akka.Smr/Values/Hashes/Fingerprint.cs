using System.Buffers.Binary;
using System.Numerics;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Hashes;

/// <summary>
/// Hashes a state at bounded cost. The result is the same in every process, for every insertion order of sets and dictionaries, and for a
/// state and its deserialized copy. A false difference would stop a replica, so everything that may differ between correct replicas is left
/// out. Fingerprints are stored in the log: the algorithm, which docs/internals/formats.md describes, must never change.
/// </summary>
internal static class Fingerprint
{
    private const int Budget = 256;
    private const int MaxDepth = 12;
    private const int MaxSamples = 16;
    private const int MaxUnorderedItems = 32;
    private const int MaxCharacters = 128;
    private const int DecimalPlaces = 18;

    private static readonly ulong[] PowersOfTen =
        [.. Enumerable.Range(0, DecimalPlaces + 1).Select(static exponent => (ulong)BigInteger.Pow(10, exponent))];

    private static readonly TypeModel Undeclared = TypeModel.Of(typeof(object));

    /// <summary>
    /// Returns a hash of the declarations of the state's types, and a hash of its values. Two values are comparable only if their shapes
    /// are equal. Both are 0 if one of the application's collections throws when it is read.
    /// </summary>
    /// <param name="state">The state.</param>
    /// <param name="declared">
    /// The type as which the state is declared. It matters only for a state that is itself a collection, which is otherwise treated as
    /// unordered. All replicas must pass the same type.
    /// </param>
    public static (uint Shape, uint Value) Of(object? state, Type? declared = null)
    {
        try
        {
            var walk = new Walk(tracksShape: true);
            var value = walk.Hash(state, declared is null ? Undeclared : TypeModel.Of(declared), Budget, 0);
            return (Fold(walk.Shape + 1), Fold(value));
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            return default;
        }
    }

    /// <summary>Returns the hash of a value alone.</summary>
    public static ulong OfValue(object? value) => new Walk(tracksShape: false).Hash(value, Undeclared, Budget, 0);

    /// <summary>Returns the hash of all characters of a text.</summary>
    public static ulong OfText(ReadOnlySpan<char> text)
    {
        // UTF-8 turns half of a surrogate pair into the replacement character, so all surrogates count as that.
        var hash = 0UL;
        foreach (var character in text)
            hash = Fnv.Add(hash, char.IsSurrogate(character) ? '\uFFFD' : character);
        return Mix(hash);
    }

    // The finalizer of SplitMix64. It maps 0 to 0, so null, zero, empty and an object with only such members have the same hash.
    public static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }

    public static ulong Append(ulong hash, ulong next) => Mix((hash * 31) + next);

    public static uint Fold(ulong hash) => (uint)(Mix(hash) >> 32);

    public static ulong OfScalar(object value) => value switch
    {
        string { Length: <= MaxCharacters } text => OfText(text),
        string text => Append(
            Append((ulong)text.Length, OfText(text.AsSpan(0, MaxCharacters / 2))), OfText(text.AsSpan(text.Length - (MaxCharacters / 2)))),
        int number => (ulong)number,
        long number => (ulong)number,
        bool isTrue => isTrue ? 1UL : 0,
        decimal number => OfDecimal(number),
        double number => OfDouble(number),
        float number => OfDouble(number),
        Half number => OfDouble((double)number),
        Guid id => OfGuid(id),
        DateTime time => (ulong)time.Ticks,
        DateTimeOffset time => (ulong)time.UtcTicks,
        TimeSpan time => (ulong)time.Ticks,
        DateOnly date => (ulong)date.DayNumber,
        TimeOnly time => (ulong)time.Ticks,
        BigInteger number => ulong.CreateTruncating(number),
        Int128 number => (ulong)number,
        UInt128 number => (ulong)number,
        IConvertible number => number.GetTypeCode() == TypeCode.UInt64 ? number.ToUInt64(null) : (ulong)number.ToInt64(null),
        _ => 0,
    };

    private static ulong OfDouble(double number) =>
        double.IsNaN(number) ? ulong.MaxValue
        : double.IsInteger(number) && Math.Abs(number) < 1e18 ? (ulong)(long)number
        : BitConverter.DoubleToUInt64Bits(number);

    // The whole part and the first 18 decimal places, neither of which depends on the scale.
    private static ulong OfDecimal(decimal number)
    {
        Span<int> bits = stackalloc int[4];
        _ = decimal.GetBits(number, bits);
        if (bits[2] != 0 || number.Scale > DecimalPlaces)
        {
            var truncated = decimal.Truncate(number);
            return (ulong)(Int128)truncated + Mix((ulong)(long)((number - truncated) * PowersOfTen[DecimalPlaces]));
        }

        // Integers give the same result several times faster.
        var (whole, rest) = Math.DivRem(((ulong)(uint)bits[1] << 32) | (uint)bits[0], PowersOfTen[number.Scale]);
        var places = rest * PowersOfTen[DecimalPlaces - number.Scale];
        return decimal.IsNegative(number) ? Mix(0 - places) - whole : Mix(places) + whole;
    }

    private static ulong OfGuid(Guid id)
    {
        Span<byte> bytes = stackalloc byte[16];
        _ = id.TryWriteBytes(bytes);
        return Append(Mix(BinaryPrimitives.ReadUInt64LittleEndian(bytes)), BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]));
    }

    /// <summary>
    /// Walks the graph as a tree, so that shared references do not matter. Each node divides its budget equally among its children, so the
    /// sample does not depend on the order in which they are visited.
    /// </summary>
    private struct Walk(bool tracksShape)
    {
        private HashSet<TypeModel>? _types;
        private bool _ownsTypes;

        /// <summary>The sum of the shapes of the visited types and of all types that they declare.</summary>
        public ulong Shape { get; private set; }

        public ulong Hash(object? value, TypeModel declared, int budget, int depth)
        {
            if (value is null || declared.Kind is TypeKind.Handle or TypeKind.Service)
                return 0;
            var model = declared.For(value);
            if (model.Kind == TypeKind.Scalar)
            {
                if (value is Enum)
                    Include(model);
                return OfScalar(value);
            }

            if (budget == 0 || depth == MaxDepth)
                return 0;
            if (model.Kind == TypeKind.Collection)
                return HashItems(value, model.Collection, declared.Kind == TypeKind.Collection ? declared.Collection : null, budget, depth);

            Include(model);
            var (plan, hash) = (model.FingerprintPlan, 0UL);
            foreach (var member in plan.Members)
                hash = Append(hash, Hash(member.Get(value), member.Model, budget / Math.Max(plan.Branches, 1), depth + 1));
            return hash;
        }

        // The declared type selects the method, because a serializer may replace the collection with any other that fits the declaration.
        private ulong HashItems(object collection, CollectionModel actual, CollectionModel? declared, int budget, int depth)
        {
            var item = declared?.Item ?? Undeclared;
            var count = declared is { HasCount: true } ? actual.Count(collection) : null;
            if (declared?.Order == ItemOrder.Indexed && count is { } length)
            {
                var (samples, sampled) = (Math.Min(length, Math.Min(MaxSamples, budget)), (ulong)length);

                // The hash of a byte is its value. Reading it directly saves a box for each sample.
                var bytes = item.Type == typeof(byte) && collection.GetType() == typeof(byte[]) ? (byte[])collection : null;
                for (var i = 0; i < samples; i++)
                {
                    var index = samples == 1 ? length - 1 : (int)((long)i * (length - 1) / (samples - 1));
                    sampled = Append(sampled, bytes?[index] ?? Hash(actual.ItemAt(collection, index), item, budget / samples, depth + 1));
                }

                return sampled;
            }

            // No sample of a large unordered collection can be found in bounded time.
            var isOrdered = declared?.Order == ItemOrder.Sequential;
            var limit = Math.Min(isOrdered ? MaxSamples : MaxUnorderedItems, budget);
            var size = count ?? actual.Items(collection).Cast<object?>().Take(limit + 1).Count();
            if (size == 0 || (size > limit && !isOrdered))
                return (ulong)size;
            var (taken, left, hash) = (Math.Min(size, limit), Math.Min(size, limit), (ulong)size);
            foreach (var each in actual.Items(collection))
            {
                var next = Hash(each, item, budget / taken, depth + 1);
                hash = isOrdered ? Append(hash, next) : hash + Mix(next + 1);
                if (--left == 0)
                    break;
            }

            return hash;
        }

        private void Include(TypeModel model)
        {
            if (!tracksShape || !model.FingerprintPlan.HasShape || _types?.Contains(model) == true)
                return;
            var reachable = model.FingerprintPlan.Reachable;
            if (_types is null)
            {
                (_types, Shape) = reachable;
                return;
            }

            if (!_ownsTypes)
                (_types, _ownsTypes) = ([.. _types], true);
            foreach (var type in reachable.Types)
            {
                if (_types.Add(type))
                    Shape += type.FingerprintPlan.OwnShape;
            }
        }
    }
}

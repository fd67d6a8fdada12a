using System.Numerics;
using Akka.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Runtime;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// Hashes what a <see cref="Fingerprint"/> only samples or leaves out: all items, all text, library values and stored private fields.
/// The result is stored in the log: the algorithm, which docs/internals/formats.md describes, must never change.
/// </summary>
[ExtensionApi]
internal sealed class FullFingerprint
{
    private const int ValuesPerEvent = 512;
    private const int UnitsPerValue = 16;
    private const int MaxDepth = 128;

    // Bounds the pause for a state whose shared references multiply its size. Repeats are counted only after as many values.
    private const long MaxRepeatedValues = 1 << 22;
    private const long MaxPeriod = 1L << 40;

    private static readonly TypeModel Undeclared = TypeModel.Of(typeof(object));

    private readonly HashSet<TypeModel> _types = [];
    private readonly List<object> _ancestors = [];
    private readonly JsonSerializer? _json;
    private HashSet<TypeModel>? _leaves;
    private HashSet<object>? _visited;
    private ulong _shape = 1;
    private long _budget;
    private long _spent;
    private long _repeated;
    private bool _isRepeat;

    private FullFingerprint(JsonSerializer? json, long budget) => (_json, _budget) = (json, budget);

    /// <summary>
    /// Returns the number of values that may be hashed after some events. It doubles at every second event, and again at every fourth, and
    /// so on. A state of twice the size is therefore compared half as often, and the cost for each event grows only logarithmically.
    /// </summary>
    /// <param name="sequence">The number of the last event.</param>
    /// <param name="events">The number of events.</param>
    /// <param name="bytes">Their size. An event pays for the values that it brings.</param>
    public static long BudgetAt(long sequence, int events, long bytes)
    {
        var period = Math.Min(1L << BitOperations.Log2((ulong)(sequence ^ (sequence - events))), MaxPeriod);
        return (ValuesPerEvent * period) + bytes;
    }

    /// <summary>Returns a shape and a value as a <see cref="Fingerprint"/> does. Both are 0 if the state exceeds the budget.</summary>
    public static (uint Shape, uint Value) Of(
        object? state, Type declared, Akka.Serialization.Serialization serialization, long budget = long.MaxValue)
    {
        try
        {
            var isJson = state is not null && serialization.FindSerializerFor(state) is NewtonSoftJsonSerializer;
            var walk = new FullFingerprint(isJson ? UserJson.Of(serialization).MemberModel : null, budget);
            var value = walk.Hash(state, TypeModel.Of(declared));
            return walk._budget < 0 ? default : (Fingerprint.Fold(walk._shape), Fingerprint.Fold(value));
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            return default;
        }
    }

    private bool TrySpend(long values)
    {
        _spent += values;
        _budget = _isRepeat && (_repeated += values) > MaxRepeatedValues ? -1 : _budget - values;
        return _budget >= 0;
    }

    private ulong Hash(object? value, TypeModel declared)
    {
        if (!TrySpend(1) || value is null)
            return 0;
        if (value is string text)
            return TrySpend(text.Length / UnitsPerValue) ? Fingerprint.OfText(text) : 0;
        var model = declared.For(value);
        if (model.Kind is TypeKind.LibraryValue or TypeKind.Handle or TypeKind.Service && DocumentContent.AppliesTo(value))
        {
            var (content, declaration) = DocumentContent.Of(value);
            return Hash(content, declaration);
        }

        if (declared.Kind is TypeKind.Handle or TypeKind.Service)
            return 0;
        if (model.Kind == TypeKind.LibraryValue)
            return HashStoredForm(value, model);
        Include(model);
        if (model.Kind == TypeKind.Scalar)
            return Fingerprint.OfScalar(value);
        if (_ancestors.Count == MaxDepth || IsAncestor(value))
            return 0;

        var wasRepeat = _isRepeat;
        if (_spent > MaxRepeatedValues && !model.Type.IsValueType)
            _isRepeat |= !(_visited ??= new(ReferenceEqualityComparer.Instance)).Add(value);
        _ancestors.Add(value);
        var hash = model.Kind == TypeKind.Collection
            ? HashItems(value, model.Collection, declared.Kind == TypeKind.Collection ? declared.Collection : null)
            : Append(Append(0, value, model.FingerprintPlan.Members), value, model.FingerprintPlan.StoredFields);
        _ancestors.RemoveAt(_ancestors.Count - 1);
        _isRepeat = wasRepeat;
        return hash;
    }

    /// <summary>Hashes a library's value by its JSON. Its converter and members count as shape, because they may change.</summary>
    private ulong HashStoredForm(object value, TypeModel model)
    {
        if (_json is null)
            return 0;
        if ((_leaves ??= []).Add(model))
        {
            var contract = _json.ContractResolver.ResolveContract(model.Type);
            var members = (contract as JsonObjectContract)?.Properties.Where(static one => !one.Ignored) ?? [];
            _shape += Fingerprint.OfText($"{model.Type.Name}:{contract.Converter?.GetType().Name}({string.Join(",", members)})");
        }

        try
        {
            return Hash(JToken.FromObject(value, _json), Undeclared);
        }
        catch (JsonException)
        {
            // Only a converter on the member can store this value.
            return 0;
        }
    }

    // A serializer keeps the identity of the objects in a cycle, but not that of every collection.
    private bool IsAncestor(object value)
    {
        foreach (var ancestor in _ancestors)
        {
            if (ReferenceEquals(ancestor, value))
                return value is not System.Collections.IEnumerable;
        }

        return false;
    }

    private ulong Append(ulong hash, object owner, StateMember[] members)
    {
        foreach (var member in members)
            hash = Fingerprint.Append(hash, Hash(member.Get(owner), member.Model));
        return hash;
    }

    // Only the declared type promises an order, because a serializer may replace the collection with any other that fits it.
    private ulong HashItems(object collection, CollectionModel actual, CollectionModel? declared)
    {
        var (hash, isOrdered) = (0UL, declared is { Order: not ItemOrder.None });
        if (collection.GetType() == typeof(byte[]))
        {
            var bytes = (byte[])collection;
            foreach (var one in TrySpend(bytes.Length / UnitsPerValue) ? bytes : [])
                Add(one);
            return hash;
        }

        if (actual.Count(collection) > _budget)
            _budget = -1;
        foreach (var item in actual.Items(collection))
        {
            if (_budget < 0)
                break;
            Add(Hash(item, declared?.Item ?? Undeclared));
        }

        return hash;

        void Add(ulong item) => hash = isOrdered ? Fingerprint.Append(hash, item + 1) : hash + Fingerprint.Mix(item + 1);
    }

    private void Include(TypeModel model)
    {
        if (!model.FingerprintPlan.HasShape || _types.Contains(model))
            return;
        foreach (var type in model.FingerprintPlan.Reachable.Types)
        {
            if (!_types.Add(type))
                continue;
            _shape += type.FingerprintPlan.OwnShape;
            foreach (var stored in type.FingerprintPlan.StoredFields)
                _shape += Fingerprint.OfText($"{stored.Name}:{KnownTypes.NameOf(stored.Type)}");
        }
    }
}

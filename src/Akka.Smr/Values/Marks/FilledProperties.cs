using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Converters;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Marks;

/// <summary>
/// Lists the properties of a JSON message, at any depth, whose values differ from their defaults. It does not look inside a value that the
/// application's converter writes. It is thread-safe.
/// </summary>
internal sealed class FilledProperties(IContractResolver contracts)
{
    private static readonly ConditionalWeakTable<Akka.Serialization.Serialization, FilledProperties> OfSystems = [];

    // It has no more types than the resolver's own cache.
    private readonly ConcurrentDictionary<Type, Shape> _shapes = new();

    /// <summary>Returns the instance of an actor system.</summary>
    public static FilledProperties Of(Akka.Serialization.Serialization serialization) =>
        OfSystems.GetValue(serialization, static of => new FilledProperties(UserJson.Of(of).NewestModel.ContractResolver));

    /// <summary>Adds the ids of the filled properties that no <see cref="MayBeDroppedAttribute"/> exempts.</summary>
    public void AddRequired(object message, List<ulong> found) => Add(message, new Walk(found, SkipsDroppable: true));

    /// <summary>Returns the ids of all filled properties.</summary>
    public List<ulong> AllIn(object? message)
    {
        List<ulong> found = [];
        Add(message, new Walk(found, SkipsDroppable: false));
        return found;
    }

    private void Add(object? message, Walk walk)
    {
        try
        {
            Visit(message, via: 0, ref walk);
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // The message has been serialized, so a getter or an Equals that throws here must not fail it.
            walk.Found.Add(RequestMark.AnyProperty);
        }
    }

    /// <summary>Visits a value. <paramref name="via"/> is the hashed name of the property that holds it, and zero at the root.</summary>
    private void Visit(object? value, uint via, ref Walk walk)
    {
        if (value is null)
            return;
        var shape = _shapes.GetOrAdd(value.GetType(), static (type, of) => of.Self.Describe(type, of.value), (Self: this, value));

        // Every cycle passes through a nested object that has further objects in its properties.
        if (shape.MayRecur && via != 0 && !(walk.Seen ??= new(ReferenceEqualityComparer.Instance)).Add(value))
            return;
        RuntimeHelpers.EnsureSufficientExecutionStack();
        foreach (var property in shape.Properties)
        {
            var id = RequestMark.IdOf(shape.Name ^ via, property.Name);
            var isOpen = !(walk.SkipsDroppable && property.MayBeDropped) && !walk.Found.Contains(id);
            if ((!isOpen && property.IsScalar) || !property.TryRead(value, out var content))
                continue;
            if (isOpen && !property.IsDefault(content))
                walk.Found.Add(id);
            if (!property.IsScalar)
                Visit(content, property.Name, ref walk);
        }

        foreach (var field in shape.Fields)
            Visit(field.GetValue(value), via, ref walk);
        if (!shape.HasItems)
            return;

        // Serializing has run an iterator, and a second run may give other items or repeat its side effects.
        if (value is IEnumerator)
        {
            if (!walk.Found.Contains(RequestMark.AnyProperty))
                walk.Found.Add(RequestMark.AnyProperty);
            return;
        }

        foreach (var item in (IEnumerable)value)
            Visit(item, via, ref walk);
    }

    private Shape Describe(Type type, object sample)
    {
        var contract = contracts.ResolveContract(type);
        var isPair = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
        if (isPair || contract.Converter is DiscriminatedUnionConverter)
        {
            var fields = type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
            return new Shape { Fields = Array.FindAll(fields, one => !IsScalar(one.FieldType)) };
        }

        if (contract.Converter is not null || contract.InternalConverter is not null)
            return new Shape();
        if (contract is not JsonObjectContract members)
            return new Shape { HasItems = contract is JsonDictionaryContract || (contract is JsonArrayContract list && HasObjects(list)) };
        RequestProperty[] properties =
        [
            .. from property in members.Properties
               where property is { Ignored: false, Readable: true, PropertyName: not ['$', ..] }
               select new RequestProperty(members, property, sample) { IsScalar = IsScalar(property.PropertyType) },
        ];
        return new Shape
        {
            Name = Fnv.Hash32(type.ToString()),
            Properties = properties,
            MayRecur = !type.IsValueType && Array.Exists(properties, static property => !property.IsScalar),

            // The stand-in of an F# Map has its items.
            HasItems = sample is IEnumerable && StandIn.Of(members) is not null,
        };
    }

    private bool HasObjects(JsonArrayContract list) => !IsScalar(list.CollectionItemType);

    private bool IsScalar(Type? declared) =>
        declared is { IsValueType: true } or { IsSealed: true }
        && contracts.ResolveContract(declared) is JsonPrimitiveContract or JsonStringContract;

    private record struct Walk(List<ulong> Found, bool SkipsDroppable)
    {
        public HashSet<object>? Seen { get; set; }
    }

    private sealed class Shape
    {
        public uint Name { get; init; }

        public RequestProperty[] Properties { get; init; } = [];

        /// <summary>The parts of a pair or of an F# union's case. They have no stored names.</summary>
        public FieldInfo[] Fields { get; init; } = [];

        public bool HasItems { get; init; }

        public bool MayRecur { get; init; }
    }
}

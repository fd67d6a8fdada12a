using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;
using Newtonsoft.Json.Converters;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>Derives the shapes of types from the contracts of <see cref="UserJson"/>.</summary>
/// <param name="json">The format whose contracts list the stored members and stand-ins.</param>
/// <param name="register">Notes that a type needs a shape, and returns its name.</param>
internal sealed class JsonShapes(UserJson json, Func<Type, string> register)
{
    /// <summary>The type of a member that stands for a named instance.</summary>
    public const string Instance = "instance";

    private static readonly Type[] Sets = [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IImmutableSet<>)];

    private static readonly Type?[] Stacks =
        [typeof(Stack<>), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>)];

    public string StoredNameOf(Type type)
    {
        try
        {
            json.MemberModel.SerializationBinder.BindToName(type, out var assembly, out var name);
            return assembly is null ? name! : $"{name}, {assembly}";
        }
        catch (Exception refused) when (refused is not (OutOfMemoryException or NameDeclarationException))
        {
            // A user's binder may know only the types whose names are written.
            return HyperionShapes.StoredNameOf(type);
        }
    }

    /// <summary>Asks the binder, which applies former names. It throws for an unknown name.</summary>
    public Type Resolve(string storedName)
    {
        var (_, name, assembly) = TypeReferences.PartsOf(storedName);
        return json.MemberModel.SerializationBinder.BindToType(assembly, name);
    }

    /// <summary>Adds to an opaque shape what the type's contract reveals.</summary>
    public TypeShape Describe(Type type, TypeShape opaque) => ContractOf(type) switch
    {
        { Converter: EnumConverter } => opaque with { Kind = ShapeKind.Enum },
        _ when ItemsOf(type, 0) is { } items => opaque with { Kind = ShapeKind.Collection, Members = [new ShapeMember("Items", items)] },
        { } contract when (contract.Converter ?? contract.InternalConverter) is DiscriminatedUnionConverter =>
            opaque with { Kind = ShapeKind.Union, Members = [.. UnionCases.Of(type, part => ReferenceTo(part, 0))] },
        _ when StandInOf(type) is { ReplacesAllMembers: true } standIn =>
            standIn.Instances is [] ? opaque : WithNames(opaque with { Kind = ShapeKind.Enum }, standIn.Instances),
        JsonObjectContract { Converter: null } when type.IsAbstract => opaque with { Kind = ShapeKind.Abstract },
        JsonObjectContract { Converter: null } contract => WithNames(DescribeRecord(type, contract, opaque), StandInOf(type)?.Instances),
        _ => opaque,
    };

    /// <summary>Adds the instances that are stored by name as members. Their order in the source code plays no part.</summary>
    private static TypeShape WithNames(TypeShape shape, IReadOnlyList<NamedInstance>? instances) => instances is null ? shape : shape with
    {
        Members =
        [
            .. shape.Members,
            .. instances.Select(static one => one.Names[0]).Order(StringComparer.Ordinal)
                .Select(static name => new ShapeMember(name, Instance)),
        ],
        ReadAs = name => instances.FirstOrDefault(one => one.Names.Contains(name))?.Names[0] ?? shape.ReadAs(name),
    };

    private StandIn? StandInOf(Type type) => StandIn.Of(ContractOf(type, json.NewestModel));

    /// <summary>Lists the scalars by which a reader recognizes the named instances of a class.</summary>
    private IEnumerable<string> ValuesOfInstances(Type type, List<JsonProperty> stored) =>
        from instance in NamedInstances.Of(type)
        where !NamedInstanceContract.HasEqualityOperator(type) && StandInOf(type)?.Instances.Contains(instance) == false
        from member in stored
        where member.PropertyType == typeof(string) || member.PropertyType == typeof(decimal) || member.PropertyType!.IsPrimitive
        select $"{member.PropertyName} = {JsonConvert.ToString(member.ValueProvider!.GetValue(instance.Value))}";

    private TypeShape DescribeRecord(Type type, JsonObjectContract contract, TypeShape opaque)
    {
        var stored = contract.Properties.Where(static property => property is { Ignored: false, Readable: true }).ToList();
        return opaque with
        {
            Kind = ShapeKind.Record,
            Members = [.. stored.Select(property => new ShapeMember(property.PropertyName!, ReferenceTo(property)))],
            Computed = [.. contract.Properties.Where(static one => one.Ignored && !one.Writable).Select(static one => one.PropertyName!)],
            Values = [.. ValuesOfInstances(type, stored).Distinct()],
            Dropped = [.. DroppedMembers.Of(type).Distinct()],
            HarmOfMissing = name =>
                stored.Find(property => property.PropertyName == name) is { } added ? AddedMembers.HarmOf(contract, added) : null,
            ReadAs = name => contract.Properties.GetClosestMatchProperty(name) is { } property
                ? (property.Ignored ? null : property.PropertyName)
                : contract.CreatorParameters.GetClosestMatchProperty(name)?.PropertyName,
        };
    }

    private string ReferenceTo(JsonProperty property) => property.Converter?.GetType() is { } converter && !KnownTypes.IsOwn(converter)
        ? $"converted {KnownTypes.NameOf(property.PropertyType!)}"
        : ReferenceTo(property.PropertyType!, 0);

    private string ReferenceTo(Type type, int depth) =>
        Nullable.GetUnderlyingType(type) is { } value ? $"{ReferenceTo(value, depth)}?"
        : TypeReferences.KeywordOf(type) is { } keyword ? keyword
        : Math.Max(depth, TypeReferences.NestingOf(type)) > TypeReferences.MaxNesting ? TypeReferences.TooDeep
        : !type.IsArray && !type.IsGenericType && (KnownTypes.IsLibrary(type) || KnownTypes.IsOwn(type)) ? type.FullName!
        : IsPair(type) ? $"pair<{ArgumentsOf(type, depth)}>"
        : ItemsOf(type, depth) ?? register(type);

    private static bool IsPair(Type type) => KnownTypes.DefinitionOf(type) == typeof(KeyValuePair<,>);

    private string ArgumentsOf(Type pair, int depth) =>
        string.Join(", ", pair.GenericTypeArguments.Select(argument => ReferenceTo(argument, depth + 1)));

    /// <summary>Returns the reference to a collection; null for any other type, and for a collection with a user's converter.</summary>
    private string? ItemsOf(Type type, int depth) =>
        ContractOf(type) is not JsonArrayContract { CollectionItemType: { } item } contract
        || (contract.Converter is not null && !type.IsArray && !KnownTypes.IsLibrary(type)) ? null
        : IsMap(type, item) ? $"{SortingOf(type)}map<{ArgumentsOf(item, depth)}>"
        : $"{SortingOf(type)}{HeadOf(type)}<{ReferenceTo(item, depth + 1)}>";

    // Such a collection needs a stored comparer, which the data of an unsorted one lacks.
    private static string SortingOf(Type collection) =>
        collection.Name.Contains("Sorted", StringComparison.Ordinal) && collection.GenericTypeArguments is [var key, ..]
        && !key.IsAssignableTo(typeof(IComparable)) && KnownTypes.Implemented(key, typeof(IComparable<>)) is null
            ? "sorted-"
            : "";

    // A stack is stored from its top, which is the opposite end of a list that is used as one.
    public static string HeadOf(Type collection) => Array.Exists(Sets, set => KnownTypes.Implemented(collection, set) is not null) ? "set"
        : Stacks.Contains(KnownTypes.DefinitionOf(collection)) ? "stack"
        : "list";

    public static bool IsMap(Type collection, Type item) => IsPair(item) && collection.GetInterfaces().Append(collection).Any(IsDictionary);

    private static bool IsDictionary(Type type) =>
        KnownTypes.DefinitionOf(type) is { } definition
        && (definition == typeof(IDictionary<,>) || definition == typeof(IReadOnlyDictionary<,>));

    private JsonContract? ContractOf(Type type, JsonSerializer? model = null)
    {
        try
        {
            return (model ?? json.MemberModel).ContractResolver.ResolveContract(type);
        }
        catch (Exception unsupported) when (unsupported is not (OutOfMemoryException or NameDeclarationException))
        {
            // No object of this type can have been stored. It may merely share a base type with those that are.
            return null;
        }
    }
}

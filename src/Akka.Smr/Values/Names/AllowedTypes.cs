using System.Collections;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Remote.Serialization;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;
using Akka.Util;

namespace Akka.Smr.Values.Names;

/// <summary>
/// The types that the JSON of a client's request may name when payload types are restricted:
/// <list type="bullet">
/// <item>the message types that the state machine declares and, recursively, the types of their members and the cases of unions;</item>
/// <item>subtypes of those, unless the base type belongs to .NET or Akka, as <c>object</c> and <c>IDisposable</c> do;</item>
/// <item>plain values, actor references, and .NET's collections and tuples of allowed types;</item>
/// <item>the types listed in <c>akka.smr.allowed-payload-types</c>.</item>
/// </list>
/// Not thread-safe: each reader has its own instance.
/// </summary>
internal sealed class AllowedTypes
{
    // A generic type can have a member of a larger instance of itself, so the set of member types can be infinite.
    private const int MaxGenericNesting = 8;

    // Requests can construct any number of generic types.
    private const int MaxLearnedTypes = 16 * 1024;

    private static readonly HashSet<Type> PlainValues =
    [
        typeof(object), typeof(string), typeof(decimal), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly),
        typeof(TimeOnly), typeof(TimeSpan), typeof(Uri), typeof(Version), typeof(BigInteger),
        typeof(Int128), typeof(UInt128), typeof(Decimal32), typeof(Decimal64), typeof(Decimal128), typeof(BFloat16),
        typeof(Half), typeof(TimeZoneInfo), typeof(Nullable<>), typeof(KeyValuePair<,>),
        typeof(IActorRef), typeof(ActorPath), typeof(Address),
    ];

    private readonly HashSet<Type> _declared = [];
    private readonly List<Type> _baseTypes = [];
    private readonly HashSet<Assembly> _assemblies;
    private readonly IReadOnlyList<string> _names;
    private readonly Type[] _messageTypes;
    private readonly bool _hasUnionCases;

    /// <param name="declared">The state machine's message types.</param>
    /// <param name="names">Full type names, and prefixes that end in <c>.*</c>.</param>
    /// <param name="hasUnionCases">False for a validator before <see cref="Feature.UnionCases"/>.</param>
    public AllowedTypes(IEnumerable<Type> declared, IReadOnlyList<string> names, bool hasUnionCases = true)
    {
        _names = names;
        _hasUnionCases = hasUnionCases;
        _messageTypes = [.. declared.SelectMany(type => CasesOf(type).Prepend(type))];
        foreach (var type in _messageTypes)
            Declare(type);
        _assemblies = [.. _declared.Where(static type => !IsFramework(type)).Select(static type => type.Assembly)];
    }

    /// <summary>True while this thread reads under a restriction.</summary>
    public static bool IsEnforced => PayloadSession.Rules.Restriction is not null;

    /// <summary>Throws if this thread reads under a restriction that excludes the type.</summary>
    public static void Check(Type type) => PayloadSession.Rules.Restriction?.Check(type);

    /// <summary>Like <see cref="Check"/>, for a comparer without fields, which may also be from a declared type's assembly.</summary>
    public static void CheckComparer(Type type) => PayloadSession.Rules.Restriction?.CheckComparer(type);

    /// <summary>Throws if this thread reads under a restriction that excludes one of the <see cref="AkkaSerializers"/>.</summary>
    public static void CheckSerializer(Akka.Serialization.Serialization serialization, int id, string manifest) =>
        PayloadSession.Rules.Restriction?.CheckSerializer(serialization, id, manifest);

    /// <summary>Creates the restriction of one read, for <see cref="RulesFor.ReadingFromClient"/>.</summary>
    public Restriction Restrict() => new(this);

    private void Declare(Type root)
    {
        var pending = new Stack<Type>([root]);
        while (pending.TryPop(out var type))
        {
            if (NestingOf(type) > MaxGenericNesting || !_declared.Add(type))
                continue;
            if (!type.IsSealed && !IsFramework(type))
                _baseTypes.Add(type);
            foreach (var part in ArgumentsOf(type).Concat(IsFramework(type) ? [] : MemberTypesOf(type)).Concat(CasesOf(type)))
                pending.Push(part);
        }
    }

    private IEnumerable<Type> CasesOf(Type type) => _hasUnionCases ? UnionType.CasesWithin(type) : [];

    private bool Allows(Type type)
    {
        if (_declared.Contains(type))
            return true;
        if (!AllowsIgnoringArguments(type) || !ArgumentsOf(type).All(Allows))
            return false;

        // Subtypes and listed types are known only once a request names them. Their members follow in the same request.
        if (_declared.Count < MaxLearnedTypes)
            Declare(type);
        return true;
    }

    private bool AllowsIgnoringArguments(Type type)
    {
        var definition = type.IsGenericType ? type.GetGenericTypeDefinition() : type;
        return type.IsArray || type.IsPrimitive || type.IsEnum || PlainValues.Contains(definition) || IsCollectionOrTuple(type)
            || TextValues.Instance.CanConvert(type) || IsActorReference(type) || IsListed(definition)
            || _baseTypes.Exists(type.IsAssignableTo);
    }

    private bool Expects(Type bound) =>
        IsListed(bound) || Array.Exists(_messageTypes, type => type.IsAssignableFrom(bound) || type.IsAssignableTo(bound));

    private bool IsListed(Type type) =>
        type.FullName is { } fullName && (IsListed(fullName) || FormerTypeNames.Of(type).Any(former => IsListed(former.FullName)));

    private bool IsListed(string fullName) => _names.Any(name =>
        name.EndsWith(".*", StringComparison.Ordinal) ? fullName.StartsWith(name[..^1], StringComparison.Ordinal) : fullName == name);

    private static bool IsCollectionOrTuple(Type type) => type.IsGenericType && (type.IsAssignableTo(typeof(ITuple))
        ? type.Namespace == nameof(System)
        : type.IsAssignableTo(typeof(IEnumerable)) && type.Namespace?.StartsWith("System.Collections.", StringComparison.Ordinal) == true);

    private static bool IsActorReference(Type type) =>
        type.IsAssignableTo(typeof(ActorPath))
        || (type.IsAssignableTo(typeof(ISurrogate)) && type.Assembly == typeof(IActorRef).Assembly && type.DeclaringType is { } owner
            && (owner.IsAssignableTo(typeof(IActorRef)) || owner == typeof(ActorPath) || owner == typeof(Address)));

    private static bool IsFramework(Type type) =>
        type.IsArray || type.Assembly == typeof(IActorRef).Assembly || type.Namespace?.Split('.')[0] is nameof(System) or nameof(Microsoft);

    private static Type[] ArgumentsOf(Type type) => type.GetElementType() is { } element ? [element] : type.GenericTypeArguments;

    private static int NestingOf(Type type) => ArgumentsOf(type) is { Length: > 0 } arguments ? 1 + arguments.Max(NestingOf) : 0;

    private static IEnumerable<Type> MemberTypesOf(Type type)
    {
        const BindingFlags members = BindingFlags.Instance | BindingFlags.Public;
        return type.GetProperties(members).Select(property => property.PropertyType)
            .Concat(type.GetFields(members).Select(field => field.FieldType));
    }

    /// <summary>The restriction of one read.</summary>
    internal sealed class Restriction(AllowedTypes allowed)
    {
        /// <summary>
        /// The error for the first refused type, or null. It is kept here because the serializer replaces exception messages.
        /// </summary>
        public string? Violation { get; private set; }

        public void Check(Type type)
        {
            if (allowed.Allows(type))
                return;
            Violation ??= $"The request contains the type {type}, which the state machine does not declare, and payload types are "
                + "restricted. If the type is safe to deserialize, add it to akka.smr.allowed-payload-types.";
            throw new SerializationException(Violation);
        }

        public void CheckComparer(Type type) =>
            Array.ForEach(allowed._assemblies.Contains(type.Assembly) ? ArgumentsOf(type) : [type], Check);

        public void CheckSerializer(Akka.Serialization.Serialization serialization, int id, string manifest)
        {
            if (AkkaSerializers.Find(serialization, id) is not var (serializer, bound))
                return;
            if (serializer == typeof(ProtobufSerializer))
            {
                // It instantiates the manifest's type before it checks that this is a protobuf message.
                if (Type.GetType(manifest) is { } named && !Array.Exists(bound, named.IsAssignableTo))
                    Check(named);
            }
            else if (!Array.Exists(bound, allowed.Expects)
                && !Array.Exists(allowed._messageTypes, type => DeclaredSerializers.Of(serialization, type).Identifier == id))
            {
                Violation ??= $"The request uses {serializer}, which can instantiate any type, and payload types are restricted. Send a "
                    + "declared type, or add a type that is bound to this serializer to akka.smr.allowed-payload-types.";
                throw new SerializationException(Violation);
            }
        }
    }
}

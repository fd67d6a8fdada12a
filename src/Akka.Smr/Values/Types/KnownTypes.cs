using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.ConstrainedExecution;
using System.Text;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime.Reflection;
using Akka.Util;

namespace Akka.Smr.Values.Types;

/// <summary>Classifies the types of .NET and of common libraries, whose private fields do not describe their content.</summary>
internal static class KnownTypes
{
    private static readonly HashSet<Type> Scalars =
    [
        typeof(string), typeof(decimal), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(TimeSpan), typeof(DateOnly),
        typeof(TimeOnly), typeof(BigInteger), typeof(Half), typeof(Int128), typeof(UInt128),
    ];

    private static readonly Type[] Handles =
    [
        typeof(Delegate), typeof(MemberInfo), typeof(Assembly), typeof(Module), typeof(Uri), typeof(Regex), typeof(CultureInfo),
        typeof(TimeZoneInfo), typeof(Encoding), typeof(Exception), typeof(IActorRef), typeof(ActorPath), typeof(ActorSelection),
    ];

    private static readonly Type[] Services =
    [
        typeof(Task), typeof(WeakReference), typeof(CriticalFinalizerObject), typeof(IServiceProvider), typeof(ActorSystem),
        typeof(ActorBase), typeof(IActorContext), typeof(ILoggingAdapter), typeof(System.Text.Json.JsonSerializerOptions),
    ];

    private static readonly string[] Libraries = ["System", "Microsoft", "Akka", "FSharp", "Newtonsoft", "Google.Protobuf", "NodaTime"];

    /// <summary>Returns true for a number, string, enum, date or GUID.</summary>
    public static bool IsScalar(Type type) => type.IsPrimitive || type.IsEnum || Scalars.Contains(type);

    /// <summary>Returns true for a type that stands for something outside the state, or is immutable apart from its caches.</summary>
    public static bool IsHandle(Type type) =>
        Array.Exists(Handles, type.IsAssignableTo)
        || (IsLibrary(type) && !type.IsGenericType && !type.IsInterface && type.IsAssignableTo(typeof(ISurrogated)))
        || TypeHierarchy.Of(type).Any(static level => level.FullName is "NodaTime.DateTimeZone" or "NodaTime.CalendarSystem");

    /// <summary>Returns true for a type that holds no state to store: a lazy value, comparer, lock, logger or other resource.</summary>
    public static bool IsService(Type type) =>
        Array.Exists(Services, type.IsAssignableTo)
        || TypeHierarchy.Of(type).Select(DefinitionOf).Any(static level => level == typeof(Lazy<>) || level == typeof(WeakReference<>))
        || (IsLibrary(type) && !type.IsValueType && !type.IsAssignableTo(typeof(IEnumerable))
            && (IsComparer(type)
                || type.Namespace is "System.Threading" or "Microsoft.Extensions.Logging" or "System.Text.Json.Serialization.Metadata"
                || (type.IsClass && type.IsAssignableTo(typeof(IDisposable)) && !type.IsAssignableFrom(typeof(MemoryStream)))));

    /// <summary>Returns true for a comparer of order or of equality.</summary>
    public static bool IsComparer(Type type) => type.GetInterfaces().Append(type).Any(IsComparerInterface);

    /// <summary>Returns true for a type of .NET, Akka.NET or another well-known library.</summary>
    public static bool IsLibrary(Type type) =>
        !type.IsArray && type.Assembly.GetName().Name is { } assembly && !IsWithin(assembly, "Akka.Smr")
        && Array.Exists(Libraries, library => IsWithin(assembly, library) && IsWithin(type.Namespace ?? "", RootNamespace(library)))
        && (!IsWithin(assembly, "Akka") || assembly is "Akka" or "Akka.Remote" or "Akka.Cluster" or "Akka.DistributedData");

    /// <summary>Returns true for a type of the product itself. Those have their own serializers, which need no check at run time.</summary>
    public static bool IsOwn(Type type) => type.Assembly.GetName().Name is "Akka.Smr" or "Akka.Smr.Aggregates" or "Akka.Smr.Coordination";

    /// <summary>Returns true for an immutable or frozen collection of .NET, but not for its builder or its nodes.</summary>
    public static bool IsImmutableCollection(Type type) =>
        type.Assembly == typeof(ImmutableArray).Assembly && !type.IsNested && !type.IsInterface && type.IsAssignableTo(typeof(IEnumerable));

    /// <summary>Returns true for a type with content that its fields do not show: native memory, or an inline buffer.</summary>
    public static bool HasHiddenMemory(Type type) =>
        type == typeof(nint) || type == typeof(nuint) || type.IsDefined(typeof(InlineArrayAttribute))
        || type.IsDefined(typeof(UnsafeValueTypeAttribute))
        || TypeHierarchy.Of(type).SelectMany(static level => level.GetRuntimeFields()).Any(static field => field.FieldType.IsPointer);

    /// <summary>Returns the generic type definition, or null.</summary>
    public static Type? DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : null;

    /// <summary>Returns the constructed form of a generic interface that the type is or implements, or null.</summary>
    public static Type? Implemented(Type type, Type definition) =>
        type.GetInterfaces().Prepend(type).Where(each => DefinitionOf(each) == definition)
            .MinBy(static each => each.ToString(), StringComparer.Ordinal);

    /// <summary>Returns the name without namespaces, with type arguments as in C#.</summary>
    public static string NameOf(Type type) =>
        type.IsArray ? $"{NameOf(type.GetElementType()!)}[]"
        : type.IsGenericType ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(NameOf))}>"
        : type.Name;

    /// <summary>Returns true if a dotted name is the prefix, or continues it with a dot.</summary>
    public static bool IsWithin(string name, string prefix) =>
        name.StartsWith(prefix, StringComparison.Ordinal) && (name.Length == prefix.Length || name[prefix.Length] == '.');

    private static string RootNamespace(string library) => library == "FSharp" ? "Microsoft.FSharp" : library;

    private static bool IsComparerInterface(Type type) =>
        type == typeof(IComparer) || type == typeof(IEqualityComparer)
        || DefinitionOf(type) == typeof(IComparer<>) || DefinitionOf(type) == typeof(IEqualityComparer<>);
}

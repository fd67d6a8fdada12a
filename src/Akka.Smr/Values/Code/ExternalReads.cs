using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Types;
using Akka.Util;

namespace Akka.Smr.Values.Code;

/// <summary>
/// Finds code that may read state outside its objects, such as a static field or a file. A call that cannot be followed counts as such a
/// read. Overrides are inspected with their type, so the caller must also ask for the type of each object that the code can reach.
/// </summary>
internal static class ExternalReads
{
    private const int MaxMethods = 256;
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    // In addition to those of a Computation. The compiler's own code uses most of them.
    private static readonly Type[] ComputingTypes =
    [
        typeof(RuntimeHelpers), typeof(Unsafe), typeof(MemoryMarshal), typeof(CollectionsMarshal), typeof(ImmutableCollectionsMarshal),
        typeof(Type), typeof(Enum), typeof(Index), typeof(Range), typeof(BitConverter), typeof(Tuple), typeof(Google.Protobuf.ByteString),
#pragma warning disable RS0030 // The type is only recognized here, and never called.
        typeof(HashCode),
#pragma warning restore RS0030
    ];

    private static readonly ConcurrentDictionary<MemberInfo, bool> Results = new();
    private static readonly ConcurrentDictionary<Type, MemberInfo[]?> SerializerResults = new();

    /// <summary>Inspects a method and those that it calls. For a type, it inspects what a query or a serializer may call.</summary>
    public static bool MayBeIn(MemberInfo code) =>
        code is MethodBase { DeclaringType: null } || Results.GetOrAdd(code, static code => Reaches(code, [], settings: null));

    /// <summary>
    /// Inspects the writing side of a serializer or converter, whose own fields are outside the objects that it writes. Returns the
    /// <see cref="SerializerMembers.IsSetting">settings</see> that it uses, or null if it may read anything else.
    /// </summary>
    public static MemberInfo[]? SettingsReadBy(Type serializer) => SerializerResults.GetOrAdd(serializer, static type =>
    {
        HashSet<MemberInfo> settings = [];
        return Reaches(type, [], settings) ? null : [.. settings];
    });

    /// <summary>Inspects the converters that attributes assign to a type and its members.</summary>
    private static bool MayBeInConvertersOf(Type type) =>
        SerializerMembers.ConvertersOf(type).Any(static converter => SettingsReadBy(converter) is not []);

    // The settings are collected in a serializer's code, and are null elsewhere.
    private static bool Reaches(MemberInfo? member, HashSet<MethodBase> seen, HashSet<MemberInfo>? settings) => member switch
    {
        null => false,
        _ when settings is not null && IsAllowedInSerializer(member, settings) => false,
        not Type when SerializerMembers.IsOfProtobuf(member) => false,
        Type type => OverridesOf(type).Concat(SerializingMethodsOf(type)).Any(method => Reaches(method, seen, settings))
            || (settings is null
                ? MayBeInConvertersOf(type)
                : SerializerMembers.ConvertersOf(type).Any(converter => Reaches(converter, seen, settings))),
        FieldInfo { IsStatic: false } own => settings is not null && SerializerMembers.IsSerializer(own.DeclaringType!),
        FieldInfo shared => !IsConstant(shared, new ImmutableTypes(type => Reaches(type, seen, settings))),
        MethodBase { DeclaringType: { } owner } method when KnownTypes.IsLibrary(owner) => !ReadsNoState(method, owner),
        MethodBase { IsAbstract: true } method => method.IsStatic,
        MethodBase method => seen.Add(method)
            && (seen.Count > MaxMethods
                || MethodCode.Of(method)?.Exists(step => step.Code == OpCodes.Calli || Reaches(step.Member, seen, settings)) != false
                || (method.IsConstructor && Reaches(method.DeclaringType, seen, settings))),
        _ => true,
    };

    private static bool IsAllowedInSerializer(MemberInfo member, HashSet<MemberInfo> settings)
    {
        if (!SerializerMembers.IsSetting(member))
            return SerializerMembers.IsTrusted(member);
        settings.Add(member);
        return true;
    }

    // The compiler caches lambdas in static fields.
    private static bool IsConstant(FieldInfo shared, ImmutableTypes types) =>
        shared.DeclaringType!.IsDefined(typeof(CompilerGeneratedAttribute)) || (shared.IsInitOnly
            && (KnownTypes.IsLibrary(shared.DeclaringType!) || (ExactTypeOf(shared) is { } type && types.IsImmutable(type))));

    private static Type? ExactTypeOf(FieldInfo shared)
    {
        if (shared.FieldType.IsSealed)
            return shared.FieldType;
        try
        {
            // A boxed struct can change, through an interface.
            return shared.GetValue(null)?.GetType() is { IsValueType: false } type ? type : null;
        }
        catch (Exception thrown) when (thrown is TargetInvocationException or TypeInitializationException or InvalidOperationException)
        {
            return null;
        }
    }

    private static bool ReadsNoState(MethodBase method, Type owner) =>
        Computation.OnlyComputes(method, owner) || ComputingTypes.Contains(owner) || KnownTypes.IsScalar(owner)
        || owner.Namespace == "System.Text.RegularExpressions"
        || owner.IsSubclassOf(typeof(MulticastDelegate)) || method.Name == $"get_{nameof(Environment.CurrentManagedThreadId)}";

    private static IEnumerable<MethodInfo> OverridesOf(Type type) => TypeHierarchy.Of(type)
        .Where(static level => !KnownTypes.IsLibrary(level) || level.IsAssignableTo(typeof(IEnumerator)))
        .SelectMany(static level => level.GetMethods(Declared))
        .Where(static method => method.IsVirtual && !method.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)
            && !SerializerMembers.IsForReading(method));

    // Every getter counts, because serializers differ in the properties that they store and in the attributes that exclude one.
    private static IEnumerable<MethodInfo> SerializingMethodsOf(Type type) => TypeHierarchy.Of(type)
        .Where(static level => !KnownTypes.IsLibrary(level) && !SerializerMembers.IsSerializer(level))
        .SelectMany(static level => level.GetProperties(Declared)
            .Select(static property => property.GetMethod).OfType<MethodInfo>().Concat(level.GetMethods(Declared).Where(IsCallback)))
        .Where(static method => !method.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false));

    private static bool IsCallback(MethodInfo method) => method.IsDefined(typeof(OnSerializingAttribute))
        || method.Name.StartsWith("ShouldSerialize", StringComparison.Ordinal)
        || method.Name.Split('.')[^1] is "GetObjectData" or nameof(ISurrogated.ToSurrogate);
}

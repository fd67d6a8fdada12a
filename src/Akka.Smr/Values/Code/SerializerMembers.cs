using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO.Compression;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Serialization;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Types;
using Google.Protobuf;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Smr.Values.Code;

/// <summary>Classifies the members that an application's serializers and converters use, for <see cref="ExternalReads"/>.</summary>
internal static class SerializerMembers
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private const string MessagePack = "MessagePack";

    private static readonly ConditionalWeakTable<Assembly, ILookup<Type, Type>> RegisteredFormatters = [];

    // These read only the objects and settings that they are given, and global settings that GlobalSettingsOf returns.
    private static readonly string[] Libraries =
    [
        "System.Text.Json", "Newtonsoft.Json", "Google.Protobuf", "Hyperion", "Akka.Serialization.Hyperion", "MessagePack.Annotations",
        "Akka.Serialization.MessagePack",
    ];

    private static readonly Type[] WritingTypes =
    [
        typeof(Stream), typeof(MemoryStream), typeof(BinaryWriter), typeof(TextWriter), typeof(StringWriter), typeof(StreamWriter),
        typeof(GZipStream), typeof(DeflateStream), typeof(BrotliStream), typeof(Buffer), typeof(MemberInfo), typeof(Util.TypeExtensions),
        typeof(ILoggingAdapter), typeof(LoggingExtensions), typeof(ActorPath), typeof(IActorRef), typeof(TypeConverter),
    ];

    private static readonly Type[] StatelessTypes =
        [typeof(MemberInfo), typeof(Assembly), typeof(CultureInfo), typeof(ActorSystem), typeof(ILoggingAdapter), typeof(AesGcm)];

    /// <summary>Returns true for code that cannot put the actor's state into the output.</summary>
    public static bool IsTrusted(MemberInfo member) => (member as Type ?? member.DeclaringType) is { } owner
        && (IsOfLibrary(owner) || (member is FieldInfo field && HoldsNoState(field.FieldType) && IsAssignedOnce(field))
            || (IsContext(owner) && member is MethodInfo { IsStatic: false } getter && IsOfKind(getter.ReturnType, "TypeInfo"))
            || IsOfProtobuf(member) || WritingTypes.Contains(owner)
            || owner.Namespace is "System.Buffers" or "System.Buffers.Binary" or "System.Buffers.Text" or "System.Security.Cryptography"
            || (member.Name is "ToBinary" or "Manifest" && KnownTypes.IsLibrary(owner) && IsSerializer(owner))
            || (owner == typeof(AkkaSerialization) && member.Name == nameof(AkkaSerialization.SerializedActorPath)));

    /// <summary>Returns true for a protobuf message, its generated members, and the library that they use.</summary>
    public static bool IsOfProtobuf(MemberInfo member) => (member as Type ?? member.DeclaringType) is { } owner
        && (owner.Assembly == typeof(IMessage).Assembly
            || (owner.IsAssignableTo(typeof(IMessage)) && (member is Type || member.IsDefined(typeof(DebuggerNonUserCodeAttribute)))));

    /// <summary>Returns true for an override that has no part in the output.</summary>
    public static bool IsForReading(MethodInfo method) => IsSerializer(method.DeclaringType!)
        && method.Name is "FromBinary" or "ReadJson" or "Read" or "Deserialize" or "ConvertFrom" or "BindToType" or "get_Identifier";

    /// <summary>Returns true for a serializer, or for a class that extends a library's, such as a converter.</summary>
    public static bool IsSerializer(Type type) => type.IsAssignableTo(typeof(Serializer)) || type.IsAssignableTo(typeof(TypeConverter))
        || (!IsContext(type)
            && Supertypes(type).Any(static level => IsOfKind(level, "Converter", "Formatter", "Resolver", "Binder", "Naming")));

    /// <summary>Returns true for a class that System.Text.Json has generated.</summary>
    public static bool IsContext(Type? type) => typeof(JsonSerializerContext).IsAssignableFrom(type);

    /// <summary>Returns true for a type whose instances give trusted code no access to the actor's state.</summary>
    public static bool HoldsNoState(Type type) => KnownTypes.IsScalar(type) || Array.Exists(StatelessTypes, type.IsAssignableTo);

    /// <summary>
    /// Returns true for a field with a library's options, an inner serializer, a key or an immutable map of manifests, and for a method
    /// that uses the global settings of a library. <see cref="SerializerReads"/> inspects their values.
    /// </summary>
    public static bool IsSetting(MemberInfo member) => member switch
    {
        FieldInfo { FieldType: var type } field => (field.IsStatic || IsSerializer(field.DeclaringType!)) && IsAssignedOnce(field)
            && (IsContext(type) || IsOfKind(type, "Options", "Settings", "Serializer", "TypeInfo")
                || (IsOfMessagePack(type) && IsSerializer(type)) || type.IsAssignableTo(typeof(Encoding))
                || type.IsAssignableTo(typeof(Serializer)) || type == typeof(byte[])
                || (KnownTypes.IsImmutableCollection(type) && Array.TrueForAll(type.GenericTypeArguments, HoldsNoState))),
        MethodBase { DeclaringType: { } owner } method => owner.Assembly == typeof(Newtonsoft.Json.JsonConvert).Assembly
            ? method.IsStatic || (method.IsConstructor && owner == typeof(Newtonsoft.Json.JsonSerializer))
            : DefaultOptionsOf(owner) is not null,
        _ => false,
    };

    /// <summary>Returns the global settings of a method that <see cref="IsSetting"/> has accepted.</summary>
    public static object? GlobalSettingsOf(MemberInfo method) =>
        DefaultOptionsOf(method.DeclaringType!) is { } options ? options.GetValue(null) : Newtonsoft.Json.JsonSerializer.CreateDefault();

    /// <summary>Returns true for a type of a serialization library that is trusted.</summary>
    public static bool IsOfLibrary(Type type) => Libraries.Contains(type.Assembly.GetName().Name) || IsOfMessagePack(type);

    /// <summary>
    /// Returns the converters that attributes assign to a type and its members, the attributes that create one, and the formatters that
    /// MessagePack 3 finds for it.
    /// </summary>
    public static IEnumerable<Type> ConvertersOf(Type type) => (IsSerializer(type) ? [] : Supertypes(type))
        .Where(static level => !KnownTypes.IsLibrary(level))
        .SelectMany(static level => level.GetMembers(Declared).Where(static member => member is PropertyInfo or FieldInfo).Append(level))
        .SelectMany(TypesInAttributesOf).Concat(TypeConvertersOf(type)).Concat(FormattersOf(type)).Where(IsSerializer);

    // The library emits formatters into dynamic assemblies.
    private static bool IsOfMessagePack(Type type) => type.Assembly.GetName() is { Name: { } name } assembly
        && (type.Assembly.IsDynamic ? KnownTypes.IsWithin(name, MessagePack) : name == MessagePack && assembly.Version?.Major is 2 or 3);

    private static IEnumerable<Type> FormattersOf(Type type) => Supertypes(type).Where(static level => !KnownTypes.IsLibrary(level))
        .SelectMany(static level => RegisteredFormatters.GetValue(level.Assembly, FindFormatters)[KnownTypes.DefinitionOf(level) ?? level]);

    // Version 3 asks a resolver that it has generated into the assembly of a type, and that no setting shows. That resolver has the
    // formatters of its assembly, and those that the assembly's attributes name.
    private static ILookup<Type, Type> FindFormatters(Assembly assembly)
    {
        var marks = assembly.CustomAttributes.Where(static mark => mark.AttributeType.Name.Contains(MessagePack, StringComparison.Ordinal));
        var candidates = marks.Any(static mark => mark.AttributeType.Name == "GeneratedAssemblyMessagePackResolverAttribute")
            ? Assemblies.TypesOf(assembly).Concat(
                marks.SelectMany(static mark => mark.ConstructorArguments).Select(static argument => argument.Value).OfType<Type>())
            : [];
        return (
            from formatter in candidates
            from contract in formatter.GetInterfaces()
            where contract.Name == "IMessagePackFormatter`1"
            let formatted = contract.GenericTypeArguments[0].GetElementType() ?? contract.GenericTypeArguments[0]
            select (Type: KnownTypes.DefinitionOf(formatted) ?? formatted, Formatter: formatter))
            .ToLookup(static pair => pair.Type, static pair => pair.Formatter);
    }

    private static PropertyInfo? DefaultOptionsOf(Type owner) =>
        IsOfMessagePack(owner) ? owner.GetProperty("DefaultOptions", BindingFlags.Public | BindingFlags.Static) : null;

    // Json.NET writes such a type as a string.
    private static IEnumerable<Type> TypeConvertersOf(Type type) => KnownTypes.IsLibrary(type) || IsSerializer(type)
        ? []
        : TypeDescriptor.GetAttributes(type).OfType<TypeConverterAttribute>().Select(static attribute => attribute.ConverterTypeName)
            .Where(static name => name.Length > 0).Select(name => Type.GetType(name) ?? type.Assembly.GetType(name)).OfType<Type>();

    private static IEnumerable<Type> TypesInAttributesOf(MemberInfo member) => member.CustomAttributes
        .Where(static attribute => TypeHierarchy.Of(attribute.AttributeType).Any(IsOfLibrary))
        .SelectMany(static one => one.ConstructorArguments.Concat(one.NamedArguments.Select(static named => named.TypedValue))
            .SelectMany(static argument => argument.Value as IEnumerable<CustomAttributeTypedArgument> ?? [argument])
            .Select(static argument => argument.Value).OfType<Type>().Append(one.AttributeType))
        .Concat(member.GetCustomAttributes<JsonConverterAttribute>().Select(static derived => derived.ConverterType).OfType<Type>());

    // The field of a primary constructor's parameter is never declared read-only.
    private static bool IsAssignedOnce(FieldInfo field) => field.IsInitOnly
        || (field.Name.EndsWith(">P", StringComparison.Ordinal) && !MethodsWithin(field.DeclaringType!)
            .SelectMany(static method => MethodCode.Of(method) ?? [])
            .Any(step => step.Code != OpCodes.Ldfld && step.Member?.HasSameMetadataDefinitionAs(field) == true));

    private static IEnumerable<MethodInfo> MethodsWithin(Type type) =>
        type.GetMethods(Declared).Concat(type.GetNestedTypes(Declared).SelectMany(MethodsWithin));

    private static IEnumerable<Type> Supertypes(Type type) => TypeHierarchy.Of(type).Concat(type.GetInterfaces());

    private static bool IsOfKind(Type type, params string[] kinds) =>
        IsOfLibrary(type) && Array.Exists(kinds, kind => type.Name.Contains(kind, StringComparison.Ordinal));
}

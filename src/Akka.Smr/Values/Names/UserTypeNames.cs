using System.Collections.Concurrent;
using System.Runtime.Serialization;
using System.Text.RegularExpressions;
using Akka.Smr.Values.Json.Collections;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Names;

/// <summary>
/// Maps types to names without assembly versions, and back. Names are resolved by the binder of Akka.NET's JSON serializer, so a payload
/// cannot name a type that the binder forbids.
/// </summary>
internal sealed partial class UserTypeNames(ISerializationBinder? binder, ResolvedTypes? resolved = null) : ISerializationBinder
{
    // Hostile messages can construct any number of types, so the cache is bounded.
    private const int MaxCachedNames = 4096;

    private static readonly Dictionary<string, Type> Short = new(StringComparer.Ordinal)
    {
        ["byte"] = typeof(byte),
        ["sbyte"] = typeof(sbyte),
        ["short"] = typeof(short),
        ["ushort"] = typeof(ushort),
        ["uint"] = typeof(uint),
        ["long"] = typeof(long),
        ["ulong"] = typeof(ulong),
        ["float"] = typeof(float),
        ["double"] = typeof(double),
        ["decimal"] = typeof(decimal),
        ["char"] = typeof(char),
        ["bytes"] = typeof(byte[]),
        ["guid"] = typeof(Guid),
        ["time"] = typeof(DateTime),
        ["offset"] = typeof(DateTimeOffset),
        ["span"] = typeof(TimeSpan),
    };

    private static readonly Dictionary<Type, string> ShortNames = Short.ToDictionary(pair => pair.Value, pair => pair.Key);

    private readonly FormerNameBinder _binder = new(binder);
    private readonly ConcurrentDictionary<Type, string> _names = new();

    public bool HasUserBinder { get; } = binder is not null;

    /// <summary>Returns the short name of a type if it has one, and otherwise its full name.</summary>
    public string NameOf(Type type) => ShortNames.TryGetValue(type, out var name) ? name : FullNameOf(type);

    /// <summary>Returns the name of a type in the form that Akka.NET's JSON serializer reads.</summary>
    public string FullNameOf(Type type)
    {
        if (_names.TryGetValue(type, out var name))
            return name;
        _binder.BindToName(CollectionTypes.Portable(type), out var assembly, out var typeName);
        name = WithoutVersions(assembly is null ? typeName ?? "" : $"{typeName}, {assembly}");
        if (_names.Count < MaxCachedNames)
            _names.TryAdd(type, name);
        return name;
    }

    /// <summary>Removes the versions, cultures and keys of the assemblies in a type's name.</summary>
    public static string WithoutVersions(string name) => Details().Replace(name, "");

    public Type TypeOf(string name) => Short.TryGetValue(name, out var type) ? type : Checked(UnrestrictedTypeOf(name));

    /// <summary>Resolves a full name, without regard to the <see cref="AllowedTypes"/>.</summary>
    public Type UnrestrictedTypeOf(string name)
    {
        // The assembly name follows the first comma outside brackets.
        var (depth, comma) = (0, -1);
        for (var i = 0; i < name.Length && comma < 0; i++)
        {
            depth += name[i] switch { '[' => 1, ']' => -1, _ => 0 };
            if (name[i] == ',' && depth == 0)
                comma = i;
        }

        return Bind(comma < 0 ? null : name[(comma + 1)..].Trim(), comma < 0 ? name : name[..comma]);
    }

    public void BindToName(Type serializedType, out string? assemblyName, out string? typeName) =>
        (assemblyName, typeName) = (null, FullNameOf(serializedType));

    public Type BindToType(string? assemblyName, string typeName) => Checked(Bind(assemblyName, typeName));

    private Type Bind(string? assemblyName, string typeName)
    {
        var type = _binder.BindToType(assemblyName, typeName)
            ?? throw new SerializationException($"Cannot find the type {typeName}, {assemblyName}.");
        resolved?.Add(typeName, type);
        return type;
    }

    private static Type Checked(Type type)
    {
        AllowedTypes.Check(type);
        return type;
    }

    [GeneratedRegex(@", (Version|Culture|PublicKeyToken)=[^,\]]+")]
    private static partial Regex Details();
}

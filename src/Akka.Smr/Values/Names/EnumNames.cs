using System.Collections.Concurrent;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization.Json;

namespace Akka.Smr.Values.Names;

/// <summary>The names under which the values of an enum are stored. Unlike numbers, they survive a reordering of its members.</summary>
internal sealed class EnumNames
{
    private static readonly ConcurrentDictionary<Type, EnumNames> OfTypes = new();

    private readonly Type _type;
    private readonly bool _isFlags;
    private readonly Dictionary<ulong, string> _names = [];
    private readonly Dictionary<string, ulong> _values = new(StringComparer.Ordinal);

    private EnumNames(Type type)
    {
        (_type, _isFlags) = (type, type.IsDefined(typeof(FlagsAttribute), inherit: false));
        var members = type.GetFields(BindingFlags.Public | BindingFlags.Static).OrderBy(member => member.MetadataToken).ToArray();
        var owners = new Dictionary<string, FieldInfo>(StringComparer.Ordinal);
        foreach (var member in members)
        {
            var former = member.GetCustomAttribute<FormerNameAttribute>();
            string[] names = former is null ? [member.Name] : [former.Name, .. former.OtherNames];
            var bits = BitsOf(member.GetValue(null)!);
            _names.TryAdd(bits, names[0]);
            foreach (var name in names)
            {
                if (string.IsNullOrWhiteSpace(name))
                    throw new NameDeclarationException($"The [FormerName] of {member.Name} in {type} is empty. Give the name that it had.");
                if (!_values.TryAdd(name, bits) && _values[name] != bits)
                {
                    throw new NameDeclarationException(
                        $"The stored name \"{name}\" belongs to two members of {type}: {owners[name].Name} and {member.Name}. "
                        + "Rename one of them, or correct the [FormerName].");
                }

                owners[name] = member;
            }
        }

        // The current name is read as well, unless it is the former name of another member.
        foreach (var member in members)
            _values.TryAdd(member.Name, BitsOf(member.GetValue(null)!));

        // Version 1.0.0 reads names with Json.NET, which fails or picks another member if [EnumMember] makes them ambiguous.
        var aliases = members.SelectMany(
            member => new[] { member.Name, member.GetCustomAttribute<EnumMemberAttribute>()?.Value ?? member.Name }.Distinct()).ToList();
        if (aliases.Distinct().Count() < aliases.Count)
            _names.Clear();
    }

    /// <summary>Returns the stored name of a value, or null if it is stored as a number.</summary>
    public static string? StoredNameOf(Enum value) => Of(value.GetType()).NameOf(BitsOf(value));

    /// <summary>Returns the value with a stored name, or null if the enum has none.</summary>
    public static object? ValueOf(Type type, string name) => Of(type).Parse(name);

    private static EnumNames Of(Type type) => OfTypes.GetOrAdd(type, static of => new EnumNames(of));

    private static ulong BitsOf(object value) => Convert.GetTypeCode(value) switch
    {
        TypeCode.SByte => unchecked((byte)(sbyte)value),
        TypeCode.Int16 => unchecked((ushort)(short)value),
        TypeCode.Int32 => unchecked((uint)(int)value),
        TypeCode.Int64 => unchecked((ulong)(long)value),
        _ => Convert.ToUInt64(value, CultureInfo.InvariantCulture),
    };

    // Flags are stored one by one, because a combination such as All may get another meaning.
    private string? NameOf(ulong bits)
    {
        if (!_isFlags || BitOperations.PopCount(bits) < 2)
            return _names.GetValueOrDefault(bits);
        var flags = new List<string>();
        for (var rest = bits; rest != 0; rest &= rest - 1)
        {
            if (!_names.TryGetValue(1UL << BitOperations.TrailingZeroCount(rest), out var flag))
                return _names.GetValueOrDefault(bits);
            flags.Add(flag);
        }

        flags.Sort(StringComparer.Ordinal);
        return string.Join(", ", flags);
    }

    private object? Parse(string text)
    {
        if (_values.TryGetValue(text, out var bits))
            return Enum.ToObject(_type, bits);
        foreach (var name in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (!_values.TryGetValue(name, out var flag))
                return null;
            bits |= flag;
        }

        return Enum.ToObject(_type, bits);
    }
}

using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Akka.Smr.Ledger.Verification.Json;

/// <summary>
/// The names under which the members of one type are read and written, by its <see cref="NameDeclarations"/>.
/// </summary>
internal sealed class MemberNames
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, MemberNames> OfContracts = [];

    private readonly Dictionary<string, JsonPropertyInfo> _stored = new(StringComparer.Ordinal);
    private readonly Dictionary<string, JsonPropertyInfo> _current = new(StringComparer.Ordinal);
    private readonly HashSet<string> _replaced = new(StringComparer.Ordinal);
    private readonly HashSet<string> _dropped;

    private MemberNames(JsonTypeInfo contract)
    {
        _dropped = new HashSet<string>(NameDeclarations.DroppedMembers(contract.Type), StringComparer.OrdinalIgnoreCase);

        // A computed property may keep a renamed member's old name for its callers. It comes last, and is then not stored.
        foreach (var member in contract.Properties.OrderBy(IsComputed).ToList())
        {
            _current[member.Name] = member;
            if (IsComputed(member) && _stored.ContainsKey(member.Name))
            {
                contract.Properties.Remove(member);
                _replaced.Add(member.Name);
                continue;
            }

            var names = StoredNamesOf(member, contract.Type);
            member.Name = names[0];
            foreach (var name in names)
            {
                if (!IsComputed(member) && _dropped.Contains(name))
                {
                    throw new InvalidOperationException(
                        $"{contract.Type} has [DroppedMember(\"{name}\")], but it also stores a member under that name, which would "
                        + "receive the dropped values. Rename that member, or remove the attribute.");
                }

                if (!_stored.TryAdd(name, member) && _stored[name] != member)
                {
                    throw new InvalidOperationException(
                        $"The stored name \"{name}\" belongs to two members of {contract.Type}. Rename one of them, or correct the "
                        + "[FormerName].");
                }
            }
        }
    }

    /// <summary>Makes a contract write and read each member under its first stored name.</summary>
    public static void Apply(JsonTypeInfo contract)
    {
        if (contract.Kind == JsonTypeInfoKind.Object)
            OfContracts.Add(contract, new MemberNames(contract));
    }

    /// <summary>Returns the names of an object's contract, to which <see cref="Apply"/> was applied.</summary>
    public static MemberNames Of(JsonTypeInfo contract) => OfContracts.GetValue(contract, static _ => throw new UnreachableException());

    /// <summary>True for a name that only the plain format writes, because that format ignores the declarations.</summary>
    public bool IsPlain(string name) => _current.ContainsKey(name) && !_stored.ContainsKey(name);

    /// <summary>True if the value under a name is discarded.</summary>
    public bool IsDropped(string name, bool isPlain) =>
        (isPlain && _replaced.Contains(name)) || (_dropped.Contains(name) && Find(name, isPlain) is null);

    /// <summary>Returns the member with a name, or null. One member's former name can be another's current name.</summary>
    public JsonPropertyInfo? Find(string name, bool isPlain) =>
        (isPlain ? _current.GetValueOrDefault(name) : null) ?? _stored.GetValueOrDefault(name);

    private static bool IsComputed(JsonPropertyInfo member) => member is { Set: null, AssociatedParameter: null };

    private static string[] StoredNamesOf(JsonPropertyInfo member, Type owner)
    {
        if (member.AttributeProvider is not MemberInfo declared)
            return [member.Name];
        var parameter = ParametersOf(owner).FirstOrDefault(one => string.Equals(one.Name, declared.Name, StringComparison.OrdinalIgnoreCase)
            && NameDeclarations.FormerNames(one.CustomAttributes).Length > 0);
        var own = NameDeclarations.FormerNames(declared.CustomAttributes);
        var names = own.Length > 0 ? own : NameDeclarations.FormerNames(parameter?.CustomAttributes ?? []);
        if (names.Length == 0)
            return [member.Name];
        if (Array.Exists(names, string.IsNullOrWhiteSpace))
            throw new InvalidOperationException($"The [FormerName] of {declared.Name} in {owner} is empty. Give the name that it had.");

        // The parameter "sum" stood for the property "Sum", and the property's name is the stored one.
        if (own.Length == 0 && parameter!.Name != declared.Name && char.IsUpper(declared.Name[0]))
            names = [.. names.Select(static name => char.ToUpperInvariant(name[0]) + name[1..])];
        return declared.IsDefined(typeof(JsonPropertyNameAttribute)) ? [member.Name, .. names] : names;
    }

    private static IEnumerable<ParameterInfo> ParametersOf(Type? type) => type is null
        ? []
        : type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .SelectMany(static constructor => constructor.GetParameters()).Concat(ParametersOf(type.BaseType));
}

using System.Reflection;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Outlines;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Hashes;

/// <summary>The data that a <see cref="FullFingerprint"/> caches for one type.</summary>
internal sealed class HashedType
{
    private readonly JsonObjectContract? _contract;
    private readonly bool _hasAliases;

    public HashedType(TypeModel model, JsonSerializer? json)
    {
        var (type, plan) = (model.Type, model.FingerprintPlan);
        (Model, Name, Shape) = (model, plan.HasShape ? Fingerprint.OfText(type.Name) : 0, plan.OwnShape + ShapeOf(plan.StoredFields));
        IsOpaque = plan.IsOpaque;
        var isStoredByName = plan.HasShape || type.IsAssignableTo(typeof(Exception));
        var contract = isStoredByName ? ContractOf(type, json) : null;
        IsConverted = isStoredByName && contract is not { Converter: null or EnumConverter };
        _contract = IsConverted ? null : contract as JsonObjectContract;
        _hasAliases = type.IsEnum && Enum.GetValuesAsUnderlyingType(type) is var all && all.Cast<object>().Distinct().Count() < all.Length;
    }

    public TypeModel Model { get; }

    /// <summary>The members that are hashed. Those of a collection exclude its items.</summary>
    public HashedMember[] Members => field ??= Array.ConvertAll(
        Model.Kind == TypeKind.Collection
            ? Model.FingerprintPlan.BesideItems
            : [.. Model.FingerprintPlan.Members, .. Model.FingerprintPlan.StoredFields],
        member => new HashedMember(member, Model.Type, _contract));

    /// <inheritdoc cref="FingerprintPlan.IsOpaque" />
    public bool IsOpaque { get; }

    public ulong Name { get; }

    public ulong Shape { get; }

    /// <summary>True if the application's own code stores the type.</summary>
    public bool IsConverted { get; }

    /// <summary>A hash of the way in which a type without a <see cref="Shape"/> is stored.</summary>
    public ulong StoredFormShape { get; set; }

    public long MetAt { get; set; }

    /// <summary>True if the last state whose shape was computed had the type.</summary>
    public bool IsInShape { get; set; }

    public static ulong ShapeOf(StateMember[] members) =>
        members.Aggregate(0UL, static (sum, one) => sum + Fingerprint.OfText($"{one.Name}:{KnownTypes.NameOf(one.Type)}"));

    /// <summary>Hashes the first name of a type, without its namespace, assembly and type arguments.</summary>
    public static uint StoredNameOf(Type type)
    {
        var name = (type.GetCustomAttribute<FormerNameAttribute>(inherit: false)?.Name ?? type.Name).Split(',', '`')[0].Trim();
        return Column.NameOf(name[(name.AsSpan().LastIndexOfAny(".+:") + 1)..]);
    }

    /// <summary>Hashes the stored name of an enum value, and tells whether another version of the enum must give it that name.</summary>
    public (ulong Name, bool IsStable) NameOf(Enum value, ulong number) =>
        EnumNames.StoredNameOf(value) is { } name ? (Fingerprint.OfText(name), !IsConverted && !_hasAliases) : (number, false);

    /// <summary>Returns the names that are not hashed, but that stored data may have.</summary>
    public IEnumerable<uint> RetiredNames() => DeclaredNames().Select(Column.NameOf).Except(Members.Select(static member => member.Name));

    /// <summary>Returns the names that the JSON serializer writes.</summary>
    public IEnumerable<string> StoredNames() =>
        _contract?.Properties.Where(static property => !property.Ignored).Select(static property => property.PropertyName!) ?? [];

    /// <summary>Returns the names that the JSON serializer writes, ignores or drops.</summary>
    public IEnumerable<string> DeclaredNames() => _contract is null
        ? []
        : Model.Type.GetCustomAttributes<DroppedMemberAttribute>(inherit: true).Select(static dropped => dropped.Name ?? "")
            .Concat(_contract.Properties.Select(static property => property.PropertyName!));

    private static JsonContract? ContractOf(Type type, JsonSerializer? json)
    {
        try
        {
            return json?.ContractResolver.ResolveContract(type);
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // Only a converter of an enclosing type can store it.
            return null;
        }
    }
}

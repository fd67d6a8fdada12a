using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Hashes;

/// <summary>Describes which members of a type a <see cref="Fingerprint"/> covers.</summary>
internal sealed class FingerprintPlan
{
    // Ends the search for a generic type that refers to ever larger constructions of itself.
    private const int MaxReachableTypes = 1000;

    private readonly TypeModel _model;

    public FingerprintPlan(TypeModel model)
    {
        _model = model;
        var type = model.Type;
        var isCovered = model.Kind == TypeKind.Composite && (!KnownTypes.IsLibrary(type) || type.IsAssignableTo(typeof(ITuple))
            || KnownTypes.DefinitionOf(type) == typeof(KeyValuePair<,>));
        Members = isCovered ? [.. model.Content.Where(static member => member.IsPublic && !IsHashCode(member))] : [];
        Branches = Members.Count(static member => member.Model.Kind is TypeKind.Composite or TypeKind.Collection);
        HasShape = type.IsEnum || (isCovered && !KnownTypes.IsLibrary(type));
        var parts = type.IsEnum
            ? Enum.GetNames(type).Order(StringComparer.Ordinal).Select(name => $"{name}={Enum.Format(type, Enum.Parse(type, name), "D")}")
            : Members.Select(static member => $"{member.Name}:{KnownTypes.NameOf(member.Type)}");
        OwnShape = HasShape ? Fingerprint.OfText($"{KnownTypes.NameOf(type)}({string.Join(",", parts)})") : 0;
    }

    /// <summary>The covered members, ordered by name.</summary>
    public StateMember[] Members { get; }

    /// <summary>
    /// The non-public members that are stored, or the values in a library's wrapper such as <c>Option&lt;T&gt;</c>, ordered by name. Only a
    /// <see cref="FullFingerprint"/> covers them.
    /// </summary>
    public StateMember[] StoredFields => field ??= [.. _model.Content.Where(HasShape ? IsStoredContent : IsWrapped)];

    /// <summary>The public members that a collection class has besides its items, for a <see cref="FullFingerprint"/>.</summary>
    public StateMember[] BesideItems => field ??= [.. _model.Content.Where(static member => member.IsPublic && !IsHashCode(member))];

    /// <summary>True for a library's type whose content only its serializer knows.</summary>
    public bool IsOpaque => !HasShape && Members is [] && StoredFields is [];

    /// <summary>The number of covered members that are declared as objects or collections. They divide the budget.</summary>
    public int Branches { get; }

    /// <summary>True for an enum or a composite type of the application, whose declaration may change in a deployment.</summary>
    public bool HasShape { get; }

    /// <summary>A hash of the type's name and of the names and declared types of its covered members.</summary>
    public ulong OwnShape { get; }

    /// <summary>This type and all types that its covered members declare, recursively, and the sum of their shapes.</summary>
    public Closure Reachable => field ??= FindReachable();

    // Whether a stored cache is filled depends on the reads that a replica has served.
    private static bool IsStoredContent(StateMember member) =>
        !member.IsPublic && !IsHashCode(member) && member.Private is { IsStored: true, IsFilledOnUse: false }
        && !IsAssignedByGetter(member.Field);

    private static bool IsAssignedByGetter(FieldInfo stored) => Array.Exists(
        stored.DeclaringType!.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic),
        property => property.GetMethod is { } getter && property.PropertyType != stored.DeclaringType && MethodCode.Of(getter) is { } code
            && code.Exists(one => one.Code == OpCodes.Stfld && one.Member!.HasSameMetadataDefinitionAs(stored)));

    // The hash codes of strings differ between processes.
    private static bool IsHashCode(StateMember member) => member.Model.Type == typeof(int)
        && (member.Name.EndsWith("Hash", StringComparison.OrdinalIgnoreCase)
            || member.Name.EndsWith("HashCode", StringComparison.OrdinalIgnoreCase));

    private bool IsWrapped(StateMember member) =>
        _model.Kind == TypeKind.Composite && Members is [] && _model.Type.GenericTypeArguments.Contains(member.Type);

    private Closure FindReachable()
    {
        var (seen, pending, shape) = (new HashSet<TypeModel>(), new Queue<TypeModel>([_model]), 0UL);
        while (seen.Count < MaxReachableTypes && pending.TryDequeue(out var model))
        {
            if (!seen.Add(model))
                continue;
            shape += model.FingerprintPlan.OwnShape;
            if (model.Kind == TypeKind.Collection)
                pending.Enqueue(model.Collection.Item);
            foreach (var member in model.FingerprintPlan.Members)
                pending.Enqueue(member.Model);
        }

        return new Closure(seen, shape);
    }

    /// <summary>A set of types that is never modified, and the sum of their shapes.</summary>
    internal sealed record Closure(HashSet<TypeModel> Types, ulong Shape);
}

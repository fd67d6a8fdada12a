using System.Runtime.InteropServices;

namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>Records at which position a <see cref="FullFingerprint"/> has last met each type, and hashes their declarations.</summary>
internal sealed class HashedTypes
{
    private readonly Dictionary<TypeModel, HashedType> _types = [];
    private readonly List<HashedType> _all = [];
    private readonly HashSet<TypeModel> _counted = [];

    public HashedType Of(TypeModel model)
    {
        ref var type = ref CollectionsMarshal.GetValueRefOrAddDefault(_types, model, out _);
        if (type is null)
            _all.Add(type = new HashedType(model));
        return type;
    }

    public HashedType[] MetAfter(long position) => [.. _all.Where(type => type.MetAt > position)];

    /// <summary>Sums the shapes of the types that were met after a position, and of all types that they declare.</summary>
    public (ulong Exact, ulong Summary) ShapesAfter(long position)
    {
        var (exact, summary) = (0UL, 0UL);
        _counted.Clear();
        for (var i = 0; i < _all.Count; i++)
        {
            var met = _all[i];
            if (met.MetAt <= position)
                continue;
            (exact, summary) = (exact + met.StoredFormShape, summary + met.StoredFormShape);
            foreach (var declared in met.Model.FingerprintPlan.Reachable.Types)
            {
                if (declared.FingerprintPlan.HasShape && _counted.Add(declared) && Of(declared) is var type)
                    (exact, summary) = (exact + type.Shape, summary + type.SummaryShape);
            }
        }

        return (exact, summary);
    }
}

/// <summary>The data that a <see cref="FullFingerprint"/> caches for one type.</summary>
internal sealed class HashedType(TypeModel model)
{
    public TypeModel Model { get; } = model;

    public StateMember[] Members { get; } = [.. model.FingerprintPlan.Members, .. model.FingerprintPlan.StoredFields];

    public ulong Name { get; } = model.FingerprintPlan.HasShape ? Fingerprint.OfText(model.Type.Name) : 0;

    public ulong Shape { get; } = model.FingerprintPlan.OwnShape + ShapeOf(model.FingerprintPlan.StoredFields);

    /// <summary>A hash of the declarations that change the summary of an unchanged state.</summary>
    public ulong SummaryShape { get; } = !model.Type.IsEnum ? Sum(Retired(model.Type))
        : AreNamesStable(model.Type) ? Sum(EnumMarks(model.Type))
        : model.FingerprintPlan.OwnShape;

    /// <summary>True for an enum whose values keep their names when members are added. Flags and aliases do not.</summary>
    public bool HasStableNames { get; } = model.Type.IsEnum && AreNamesStable(model.Type);

    /// <summary>A hash of the way in which a type is stored, if no summary of it survives a change of that.</summary>
    public ulong StoredFormShape { get; set; }

    /// <summary>The hash of each member when stored data lacks it, without and with declared defaults.</summary>
    public (ContentHash Unset, ContentHash Default)[]? Blanks { get; set; }

    public long MetAt { get; set; }

    public static ulong ShapeOf(StateMember[] members) => Sum(members.Select(static one => $"{one.Name}:{KnownTypes.NameOf(one.Type)}"));

    private static ulong Sum(IEnumerable<string> texts) => texts.Aggregate(0UL, static (sum, text) => sum + Fingerprint.OfText(text));

    private static bool AreNamesStable(Type type) => !type.IsDefined(typeof(FlagsAttribute), inherit: false)
        && Enum.GetValuesAsUnderlyingType(type) is var values && values.Cast<object>().Distinct().Count() == values.Length;

    // An attribute can let a renamed member read stored values. The member at zero counts as unset.
    private static IEnumerable<string> EnumMarks(Type type) => type.GetFields()
        .SelectMany(static member => member.CustomAttributes.Select(mark => $"{member.Name}{mark}"))
        .Append($"0={Activator.CreateInstance(type)}");

    private static IEnumerable<string> Retired(Type type) => KnownTypes.Ancestry(type).SelectMany(static level => level.CustomAttributes)
        .Where(static mark => mark.AttributeType == typeof(DroppedMemberAttribute) || mark.AttributeType == typeof(FormerNameAttribute))
        .Select(static mark => mark.ToString())
        .Concat(StateMember.Of(type).Where(static member => member.IsTransient).Select(static member => member.Name));
}

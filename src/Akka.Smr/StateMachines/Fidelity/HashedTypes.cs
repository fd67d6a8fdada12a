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

/// <summary>What a <see cref="FullFingerprint"/> knows about one type.</summary>
internal sealed class HashedType(TypeModel model)
{
    public TypeModel Model { get; } = model;

    public StateMember[] Members { get; } = [.. model.FingerprintPlan.Members, .. model.FingerprintPlan.StoredFields];

    public ulong Name { get; } = model.FingerprintPlan.HasShape ? Fingerprint.OfText(model.Type.Name) : 0;

    public ulong Shape { get; } = model.FingerprintPlan.OwnShape
        + Sum(model.FingerprintPlan.StoredFields.Select(static stored => $"{stored.Name}:{KnownTypes.NameOf(stored.Type)}"));

    /// <summary>A hash of the declarations that change the summary of an unchanged state.</summary>
    public ulong SummaryShape { get; } = model.Type.IsEnum ? model.FingerprintPlan.OwnShape : Sum(Retired(model.Type));

    /// <summary>For a type of a library, a hash of the way in which it is stored.</summary>
    public ulong StoredFormShape { get; set; }

    /// <summary>The exact hash of each member when stored data lacks it, without and with declared defaults.</summary>
    public (ulong Unset, ulong Default)[]? Blanks { get; set; }

    public long MetAt { get; set; }

    private static ulong Sum(IEnumerable<string> texts) => texts.Aggregate(0UL, static (sum, text) => sum + Fingerprint.OfText(text));

    private static IEnumerable<string> Retired(Type type) => KnownTypes.Ancestry(type).SelectMany(static level => level.CustomAttributes)
        .Where(static mark => mark.AttributeType == typeof(DroppedMemberAttribute) || mark.AttributeType == typeof(FormerNameAttribute))
        .Select(static mark => mark.ToString())
        .Concat(StateMember.Of(type).Where(static member => member.IsTransient).Select(static member => member.Name));
}

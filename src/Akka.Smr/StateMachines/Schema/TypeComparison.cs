using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>
/// Compares a recorded description with the running code, by the rules of <c>docs/reference/code-changes.md</c>. This class
/// covers the versions, tables and roots. <see cref="ShapeComparison"/> covers what the roots contain.
/// </summary>
/// <param name="recorded">The description of the earlier code.</param>
/// <param name="current">The description of the running code.</param>
/// <param name="code">The describer that has made <paramref name="current"/>.</param>
internal sealed class TypeComparison(TypeDescription recorded, TypeDescription current, TypeDescriber code)
{
    private const string SnapshotStep = "until every member has a snapshot";

    private bool IsHosted => code.Versions[0].IsHosted;

    /// <summary>Returns the unsafe changes. One that several roots contain is listed for each of them.</summary>
    public List<TypeChange> Run()
    {
        List<TypeChange> changes = [.. CompareVersions(), .. CompareTables(), .. CompareKnownTypes()];
        foreach (var root in recorded.Roots.Distinct())
        {
            if (recorded.Find(root.Format, root.Name) is not { } shape)
                throw new FormatException($"The description lists {root.Name}, but lacks its \"type\" line.");
            if (root.Table is { } table && !code.Versions.Any(one => one.Tables.Any(other => other.Name == table)))
                continue;
            var isAlone = recorded.Roots.TrueForAll(other => other.Role != root.Role || other == root);
            changes.AddRange(Compare(root, shape).Select(
                change => change with { Root = root, AffectsAll = isAlone && ReferenceEquals(change.Broken, shape) }));
        }

        return changes;
    }

    private IEnumerable<TypeChange> CompareVersions()
    {
        if (recorded.Versions is not { } before || current.Versions is not { } now)
            yield break;
        if (now.Newest < before.Newest)
        {
            yield return new TypeChange(
                "versions",
                $"The newest version was {before.Newest}, and is now {now.Newest}. A switch cannot be undone, so keep that version.");
        }
        else if (now.Oldest > before.Oldest)
        {
            yield return new TypeChange(
                "versions",
                $"The code no longer runs version {before.Oldest}. Declare Upgrade or Since for it {SnapshotStep} of a later version.");
        }
    }

    private IEnumerable<TypeChange> CompareTables()
    {
        foreach (var (name, key) in recorded.Tables)
        {
            if (current.Tables.TryGetValue(name, out var now) ? now == key : code.Versions.Any(one => one.DroppedTables.Contains(name)))
                continue;
            yield return new TypeChange(
                $"table {name}",
                now is null
                    ? $"The table \"{name}\" is no longer declared. If it was renamed, restore its name. If its rows are no longer needed, "
                        + $"put [DroppedTable(\"{name}\")] on the class."
                    : $"The keys of the table \"{name}\" were {key}, and are now {now}. Keep {key}, or copy the rows to another table.");
        }
    }

    private IEnumerable<TypeChange> CompareKnownTypes()
    {
        if (recorded.Known.SequenceEqual(current.Known) || !HasHyperion(recorded) || !HasHyperion(current))
            yield break;
        var at = recorded.Known.Zip(current.Known).TakeWhile(static pair => pair.First == pair.Second).Count();
        yield return new TypeChange(
            "known types",
            $"Hyperion's known type number {at} was {recorded.Known.ElementAtOrDefault(at) ?? "absent"}, and is now "
            + $"{current.Known.ElementAtOrDefault(at) ?? "absent"}. Hyperion stores a known type by its position, and numbers the other "
            + "types of a payload from the end of the list. Restore the list, and leave new types out of it.");

        static bool HasHyperion(TypeDescription description) => description.Roots.Exists(static root => root.Format == TypeShape.Hyperion);
    }

    private List<TypeChange> Compare(StoredRoot root, TypeShape shape)
    {
        var type = code.Resolve(shape);
        if (type is not null && !code.Declares(root.Role, type))
            type = ConversionOf(root, shape, type) ?? type;
        if (type is null || !code.Declares(root.Role, type))
            return Removal(root, shape, type) is { } removal ? [removal with { IsRemoval = true }] : [];

        // Every replica of an actor computes its results, and a new version may change them.
        var isCompared = root.Role == StoredRoot.Result && !IsHosted && current.Versions?.Newest == recorded.Versions?.Newest;
        var isRequest = root.Role is StoredRoot.Command or StoredRoot.Query && !recorded.IsOfSnapshot;
        var changes = ShapeComparison.Run(recorded, code, shape, type, isCompared, isRequest);

        // No log has these requests, so they may be removed.
        if (root.Role == StoredRoot.Query || (root.Role == StoredRoot.Command && IsHosted))
            changes.RemoveAll(static change => change.IsRemoval);
        if (code.FormatOf(type) is var format && format != root.Format)
        {
            changes.Add(new TypeChange(
                shape.Name,
                $"{shape.Name} was stored by {root.Format}, and is now bound to {format}. Bind a new type instead, or keep the old "
                + "serializer configured for as long as its data is stored. An actor's result needs a new type in a new version."));
        }

        return changes;
    }

    /// <summary>Returns the new type of a state that is itself a collection or an integer, if the reader converts to it.</summary>
    private Type? ConversionOf(StoredRoot root, TypeShape shape, Type stored)
    {
        if (root is not { Role: StoredRoot.State, Format: TypeShape.Json } || AddedIn(root) is not [var added]
            || code.Find(added.Format, added.Name) is not { } type)
            return null;
        var converts = shape.Kind == ShapeKind.Collection
            ? added.Kind == ShapeKind.Collection && CollectionConversion.Instance.CanConvert(stored)
                && CollectionConversion.Instance.CanConvert(type)
            : TypeReferences.KeywordOf(stored) is { } before and not ("float" or "double" or "char")
                && TypeReferences.KeywordOf(type) is { } now and not ("float" or "double") && TypeReferences.Widens(before, now);
        return converts ? type : null;
    }

    /// <summary>Returns the types that the code has added in the role and format of a recorded root.</summary>
    private List<TypeShape> AddedIn(StoredRoot root) =>
    [
        .. current.Roots.Where(one => one.Role == root.Role && one.Format == root.Format).Select(one => current.Find(one.Format, one.Name)!)
            .Where(one => recorded.Find(one.Format, one.Name)?.StoredName != one.StoredName),
    ];

    /// <summary>Judges a root that the code no longer declares. <paramref name="type"/> is null if the type itself is gone.</summary>
    private TypeChange? Removal(StoredRoot root, TypeShape shape, Type? type)
    {
        var isData = root.Role == StoredRoot.State || root.Table is not null;
        var successor = type is null ? SuccessorOf(root, shape, isData) : null;
        var step = root.Role switch
        {
            StoredRoot.Command when !IsHosted => $"keep the type and its handler {SnapshotStep} after its last use",
            StoredRoot.Event => $"keep the type with its handler, or as an IFormerEvent, {SnapshotStep} after its last use",
            StoredRoot.State => $"keep the type in the previous version, and convert it with Upgrade in a new one, {SnapshotStep} of that",
            StoredRoot.Result when type is null => "keep the type for as long as a reply or an event of it may be stored",
            _ when isData => "keep the type, and convert its rows with the table's Upgrade method in a new version",
            _ => successor is null ? null : "accept this change",
        };
        if (step is null)
            return null;
        return type is null
            ? new TypeChange(shape.Name, $"{ShapeComparison.DescribeMissing(shape, successor)} Otherwise {step}.")
            {
                Broken = isData && shape.Format is (TypeShape.Json or TypeShape.Hyperion) ? shape : null,
            }
            : new TypeChange(
                shape.Name, $"{shape.Name} is no longer declared as {root.Role} of {KnownTypes.NameOf(code.Versions[0].Owner)}: {step}.");
    }

    /// <summary>Returns a new root of the same role that looks like the renamed type.</summary>
    private Type? SuccessorOf(StoredRoot root, TypeShape shape, bool mayDiffer)
    {
        var added = AddedIn(root);
        var found = added.Find(one => one.Kind == shape.Kind && one.Members.SequenceEqual(shape.Members))
            ?? (mayDiffer && added is [var only] ? only : null);
        return found is null ? null : code.Find(found.Format, found.Name);
    }
}

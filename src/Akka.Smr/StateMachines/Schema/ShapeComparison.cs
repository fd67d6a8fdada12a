using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>Compares one recorded root, and all types that it contains, with the types as which the running code reads them.</summary>
/// <param name="recorded">The description of the earlier code.</param>
/// <param name="code">Describes the running code.</param>
internal abstract class ShapeComparison(TypeDescription recorded, TypeDescriber code)
{
    protected const string NewVersion = "or use a new type, and convert the state with Upgrade in a new version";
    protected const string ChangesResults = "That changes the actor's results, so it needs a new [StateMachineVersion].";

    private readonly List<TypeChange> _changes = [];
    private readonly HashSet<(string Name, Type Type)> _seen = [];
    private readonly Queue<(TypeShape Before, Type Type)> _pending = [];

    protected TypeDescription Recorded => recorded;

    protected TypeDescriber Code => code;

    /// <summary>
    /// Returns the unsafe changes. <paramref name="isCompared"/> is true if replicas compare the root's bytes, and
    /// <paramref name="isRequest"/> if the earlier code may have to answer an object that the running code has created.
    /// </summary>
    public static List<TypeChange> Run(
        TypeDescription recorded, TypeDescriber code, TypeShape root, Type type, bool isCompared, bool isRequest)
    {
        ShapeComparison comparison = root.Format == TypeShape.Hyperion ? new HyperionComparison(recorded, code)
            : root.IsOfMessagePack ? new MessagePackComparison(recorded, code, isCompared)
            : new JsonComparison(recorded, code, isCompared);
        comparison.Compare(root, type, isRoot: true, isRequest);
        while (comparison._pending.TryDequeue(out var next))
            comparison.Compare(next.Before, next.Type, isRoot: false, isRequest);
        return comparison._changes;
    }

    /// <summary>States that a type is gone, and how to declare a rename.</summary>
    public static string DescribeMissing(TypeShape before, Type? successor)
    {
        var (definition, fullName, assembly) = TypeReferences.PartsOf(before.StoredName);
        var former = definition.Contains('.', StringComparison.Ordinal) ? definition : $"global::{definition}";
        if (successor is not null && assembly is not null && successor.Assembly.GetName().Name != assembly)
            former += $", {assembly}";
        var isPlain = definition == fullName && !fullName.EndsWith(']');
        var remedy = before.Format == TypeShape.Hyperion ? "restore its name, because Hyperion ignores [FormerName]"
            : isPlain ? $"put [FormerName(\"{former}\")] on {(successor is null ? "it" : KnownTypes.NameOf(successor))}"
            : "put [FormerName] with its old name on it";
        return $"The type {before.Name}{(isPlain ? "" : ", or a type in it,")} no longer exists. If it was renamed or moved, {remedy}.";
    }

    /// <summary>Compares the members of two records. <paramref name="isRoot"/> is false for one inside another object.</summary>
    protected abstract void CompareRecords(TypeShape before, TypeShape now, bool isRoot);

    /// <summary>Compares the types of a member, and visits the shapes that they refer to.</summary>
    protected abstract void CompareMembers(TypeShape owner, ShapeMember before, ShapeMember now);

    /// <summary>Compares a member that both enums have.</summary>
    protected abstract void CompareNumbers(TypeShape owner, ShapeMember before, ShapeMember now);

    /// <summary>Compares the cases of two unions, if the format has unions.</summary>
    protected virtual void CompareUnions(TypeShape before, TypeShape now)
    {
    }

    /// <summary>Returns the names of a record's new members that the earlier code skips without an error.</summary>
    protected virtual IEnumerable<string> SkippedIn(TypeShape before, TypeShape now) => [];

    /// <summary>Reports an added subtype that the leader cannot find in a payload, and therefore cannot hold back.</summary>
    protected void ReportAddedSubtype(TypeShape owner, string subtype) => _changes.Add(new TypeChange(
        subtype,
        $"{owner.Name} may now hold a {subtype}, which nodes with the previous code cannot read. Deploy it in two steps: accept this "
        + "change in a release that declares the type but creates no object of it, and use it in the next release."));

    /// <summary>Schedules the comparison of a contained type.</summary>
    protected void Visit(TypeShape before, Type type)
    {
        if (_seen.Add((before.Name, type)))
            _pending.Enqueue((before, type));
    }

    protected void Report(TypeShape owner, string? member, string message, bool breaksAll = false) =>
        _changes.Add(new TypeChange(member is null ? owner.Name : $"{owner.Name}.{member}", message) { Broken = breaksAll ? owner : null });

    private void Compare(TypeShape before, Type type, bool isRoot, bool isRequest)
    {
        var now = code.ShapeOf(before.Format, type);
        if (before.Kind != now.Kind && (before.Kind, now.Kind) != (ShapeKind.Abstract, ShapeKind.Record))
        {
            Report(before, null, $"{before.Name} was {Show(before.Kind)}, and is now {Show(now.Kind)}. Revert that, {NewVersion}.");
            return;
        }

        if (before.Kind == ShapeKind.Record)
            CompareRecords(before, now, isRoot);
        else if (before.Kind == ShapeKind.Enum)
            CompareEnums(before, now);
        else if (before.Kind == ShapeKind.Union)
            CompareUnions(before, now);
        else if ((before.Members, now.Members) is ([var stored], [var items]))
            CompareMembers(before, stored, items);

        if (isRequest && before.Kind == ShapeKind.Record)
            ReportIgnoredMembers(before, now);

        // The subtypes of a root are roots themselves.
        if (!isRoot)
            CompareSubtypes(before, type);
        CompareCases(before, now, type, isRoot);

        var hidesSubtypes = before.IsOfUnknownSerializer
            || (!isRoot && (before.IsOfMessagePack || (before.Format == TypeShape.Hyperion && code.KnownHyperionTypes is not [])));
        foreach (var added in hidesSubtypes && !recorded.IsOfSnapshot ? now.Subtypes.Except(before.Subtypes) : [])
            ReportAddedSubtype(before, added);

        // A description of version 2.0.0 has no cases.
        var hidesCases = before.IsOfUnknownSerializer || (before.Format == TypeShape.Hyperion && code.KnownHyperionTypes is not []);
        foreach (var added in hidesCases && !recorded.IsOfSnapshot && before.Cases is not [] ? now.Cases.Except(before.Cases) : [])
            ReportAddedSubtype(before, added);
    }

    // Nodes reject such a request only if its sender is strict, and the check does not know the senders.
    private void ReportIgnoredMembers(TypeShape before, TypeShape now)
    {
        var timers = code.Versions[0].IsHosted
            ? ""
            : " An actor also needs a new version if an existing command fills the member in a timer's message.";
        foreach (var name in SkippedIn(before, now))
        {
            // The subject is its own, so that its accept line does not cover a harm to stored data.
            Report(
                before, $"{name} in requests",
                $"{before.Name} has the new member {name}. During the deployment, a request that fills it is rejected as NotYetHandled. "
                + "That is safe, so accept this change unless a node that has only a proxy has strict-requests = off. In that case "
                + "the previous code would ignore the value, so accept it only if callers fill the member after the deployment, or if no "
                + $"result depends on it.{timers}");
        }
    }

    private void CompareEnums(TypeShape before, TypeShape now)
    {
        foreach (var member in before.Members)
        {
            if (now.PositionOf(member.Name) is >= 0 and var position)
            {
                CompareNumbers(before, member, now.Members[position]);
                continue;
            }

            Report(
                before, member.Name,
                $"The enum {before.Name} no longer has {member.Name}. If it was renamed, put [FormerName(\"{member.Name}\")] on it. "
                + "Otherwise keep it for as long as stored data may contain it.");
        }
    }

    private void CompareSubtypes(TypeShape before, Type type)
    {
        foreach (var subtype in before.Subtypes.Select(name => recorded.Find(before.Format, name)).OfType<TypeShape>())
        {
            if (code.Resolve(subtype) is not { } found)
                Report(subtype, null, $"{DescribeMissing(subtype, null)} Otherwise keep it for as long as stored data may contain it.");
            else if (!type.IsAssignableFrom(found))
                Report(subtype, null, $"{subtype.Name} no longer derives from {KnownTypes.NameOf(type)}. Revert that, {NewVersion}.");
            else
                Visit(subtype, found);
        }
    }

    private void CompareCases(TypeShape before, TypeShape now, Type type, bool isRoot)
    {
        if (before.IsOfUnknownSerializer)
            return;
        var added = now.Cases.Except(before.Cases).ToList();
        var successor = added is [var only] ? code.Find(before.Format, only) : null;
        var union = UnionType.Of(type);
        foreach (var name in before.Cases)
        {
            var shape = recorded.Find(before.Format, name);
            var found = shape is null ? null : code.Resolve(shape);
            var isHeld = union is null || union.Holds(found ?? typeof(object)) || now.Cases.Contains(name);
            var loss = shape is not null && found is null ? $"{DescribeMissing(shape, successor)} Otherwise keep"
                : isHeld ? null
                : $"{name} is no longer a case of {KnownTypes.NameOf(type)}. Keep";
            if (loss is null)
                VisitWithin(before.Format, name);
            else
                _changes.Add(new(name, $"{loss} it for as long as stored data may contain it.") { IsRemoval = isRoot && added is [] });
        }
    }

    /// <summary>Visits a case, or the application's types in one that is an array or a library's type.</summary>
    private void VisitWithin(string format, string reference)
    {
        if (recorded.Find(format, reference) is not { } shape)
            Array.ForEach(TypeReferences.Split(reference).Arguments, argument => VisitWithin(format, argument));
        else if (code.Resolve(shape) is { } found)
            Visit(shape, found);
    }

    private static string Show(ShapeKind kind) => kind switch
    {
        ShapeKind.Record => "stored member by member",
        ShapeKind.Abstract => "abstract",
        ShapeKind.Enum => "an enum",
        ShapeKind.Union => "a union",
        ShapeKind.Collection => "a collection",
        _ => "stored by a converter",
    };
}

namespace Akka.Smr.StateMachines.Schema;

/// <summary>The rules for changing a type that is stored as JSON; see <c>docs/guides/serialization.md</c>.</summary>
/// <param name="recorded">The description of the earlier code.</param>
/// <param name="code">Describes the running code.</param>
/// <param name="isCompared">True for an actor's results, which must keep their bytes within a version.</param>
internal sealed class JsonComparison(TypeDescription recorded, TypeDescriber code, bool isCompared) : ShapeComparison(recorded, code)
{
    protected override void CompareRecords(TypeShape before, TypeShape now, bool isRoot)
    {
        var positions = PositionsIn(now, before);
        var added = AddedTo(before, now).Select(static member => member.Name).ToList();
        foreach (var (member, position) in before.Members.Zip(positions))
        {
            if (position >= 0)
                CompareMembers(before, member, now.Members[position]);
            else if (now.ReadAs(member.Name) is null)
                CompareRemoved(before, now, member.Name, added);
        }

        foreach (var value in before.Values.Except(now.Values).Where(value => now.PositionOf(value.Split(" = ")[0]) >= 0))
        {
            Report(
                before, value.Split(" = ")[0],
                $"No instance of {before.Name} has {value} any more, so stored data with that value would be read as a copy, for which == "
                + "is false. Keep the value, and show another in a property without a setter.");
        }

        foreach (var name in added)
        {
            if (now.HarmOfMissing(name) is { } harm)
                Report(before, name, $"{before.Name} has the new {harm}");
        }

        foreach (var name in before.Dropped.Except(now.Dropped, StringComparer.OrdinalIgnoreCase))
        {
            Report(
                before, name,
                $"{before.Name} no longer has [DroppedMember(\"{name}\")], but stored data may still have that member. Restore the "
                + "attribute, and give any new member another name.");
        }

        positions.RemoveAll(static position => position < 0);
        if (isCompared && !positions.SequenceEqual(positions.Order()))
            Report(before, null, $"The members of {before.Name} have another order. {ChangesResults}");
    }

    protected override IEnumerable<string> SkippedIn(TypeShape before, TypeShape now) =>
        from member in AddedTo(before, now) where member.Type != JsonShapes.Instance select member.Name;

    protected override void CompareMembers(TypeShape owner, ShapeMember before, ShapeMember now)
    {
        CompareNames(owner, before, now);
        if (Holds(before.Type, now.Type))
            return;
        Report(
            owner, before.Name,
            $"{owner.Name}.{before.Name} was {before.Type}, and is now {now.Type}, which may not hold every stored value. Restore the "
            + $"type and add a new property, {NewVersion}.");
    }

    protected override void CompareNumbers(TypeShape owner, ShapeMember before, ShapeMember now)
    {
        CompareNames(owner, before, now);
        if (isCompared && (before.Type == "0") != (now.Type == "0"))
            Report(owner, before.Name, $"{owner.Name}.{before.Name} was {before.Type}, and is now {now.Type}. {ChangesResults}");
    }

    protected override void CompareUnions(TypeShape before, TypeShape now)
    {
        foreach (var @case in before.Members.Where(static member => member.Type == UnionCases.Case))
        {
            var (stored, read) = (UnionCases.FieldsOf(before, @case), UnionCases.FieldsOf(now, @case));
            if (!now.Members.Contains(@case))
            {
                Report(
                    before, @case.Name,
                    $"The union {before.Name} no longer has the case {@case.Name}. Keep it under that name for as long as stored data may "
                    + "contain it.");
            }
            else if (stored.Count != read.Count
                || stored.Where((field, at) => read[at].Name != field.Name && read.Exists(other => other.Name == field.Name)).Any())
            {
                Report(
                    before, @case.Name,
                    $"The union {before.Name} has stored ({NamesOf(stored)}), but would read ({NamesOf(read)}). The fields of a case are "
                    + $"stored by position. Restore those of {@case.Name}, and add a new case.");
            }
            else
            {
                foreach (var (field, other) in stored.Zip(read))
                    CompareMembers(before, field, other with { Name = field.Name });
            }
        }

        static string NamesOf(List<ShapeMember> fields) => string.Join(", ", fields.Select(static field => field.Name));
    }

    private static List<int> PositionsIn(TypeShape now, TypeShape before) =>
        before.Members.ConvertAll(member => now.PositionOf(member.Name));

    private static IEnumerable<ShapeMember> AddedTo(TypeShape before, TypeShape now) =>
        Enumerable.Range(0, now.Members.Count).Except(PositionsIn(now, before)).Select(position => now.Members[position]);

    private void CompareRemoved(TypeShape before, TypeShape now, string name, List<string> added)
    {
        if (!now.Dropped.Contains(name, StringComparer.OrdinalIgnoreCase))
        {
            var remedy = now.Computed.Contains(name)
                ? $"no longer stores {name}. If a private field holds it, put [JsonProperty(\"{name}\")] on that field"
                : $"no longer has the member {name}. If it was renamed, put [FormerName(\"{name}\")] on "
                    + (added is [var only] ? only : "it");
            Report(
                before, name,
                $"{before.Name} {remedy}. If its values may be discarded, put [DroppedMember(\"{name}\")] on the type.");
        }
        else if (isCompared)
        {
            Report(before, name, $"{before.Name} drops the member {name}. {ChangesResults}");
        }
    }

    private void CompareNames(TypeShape owner, ShapeMember before, ShapeMember now)
    {
        if (before.Name == now.Name || (!isCompared && before.Name.Equals(now.Name, StringComparison.OrdinalIgnoreCase)))
            return;
        Report(
            owner, before.Name,
            $"{owner.Name}.{before.Name} is now written as {now.Name}, which differs on nodes with the previous code. Put "
            + $"[FormerName(\"{before.Name}\")] on it, with that name first.");
    }

    /// <summary>Returns true if one type holds all values of another, apart from changes inside of named types.</summary>
    private bool Holds(string before, string now)
    {
        if (now.EndsWith('?'))
            return Holds(before.TrimEnd('?'), now[..^1]);
        if (Recorded.Find(TypeShape.Json, before) is { } shape)
            return Code.Find(TypeShape.Json, now) is { } type && Reads(shape, type);
        var (from, to) = (TypeReferences.Split(before), TypeReferences.Split(now));
        if (from.Head is not ("list" or "stack" or "set" or "sorted-set" or "map" or "sorted-map" or "pair"))
            return before == now || TypeReferences.Widens(before, now);

        // A set cannot become a list, because each replica would keep its own order of the items.
        return from.Head == to.Head && from.Arguments.Length == to.Arguments.Length
            && from.Arguments.Zip(to.Arguments, Holds).ToList().TrueForAll(static holds => holds);
    }

    private bool Reads(TypeShape before, Type type)
    {
        // The members of a generic record show whether its new type arguments are safe.
        var resolved = Code.Resolve(before);
        if (resolved == type || (before.Kind != ShapeKind.Opaque && type.IsGenericType && HasDefinitionOf(before, type)))
            Visit(before, type);
        else if (resolved is null)
            Report(before, null, $"{DescribeMissing(before, type)} Otherwise restore it, {NewVersion}.");
        else
            return false;
        return true;
    }

    private bool HasDefinitionOf(TypeShape before, Type type) =>
        TypeReferences.PartsOf(before.StoredName).Definition == TypeReferences.PartsOf(Code.StoredNameOf(TypeShape.Json, type)).Definition;
}

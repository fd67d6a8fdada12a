using static Akka.Smr.StateMachines.Schema.MessagePackShapes;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>The rules for changing a type that MessagePack stores; see <see cref="MessagePackShapes"/>.</summary>
/// <param name="recorded">The description of the earlier code.</param>
/// <param name="code">Describes the running code.</param>
/// <param name="isCompared">True for an actor's results, which must keep their bytes within a version.</param>
internal sealed class MessagePackComparison(TypeDescription recorded, TypeDescriber code, bool isCompared) : ShapeComparison(recorded, code)
{
    protected override void CompareRecords(TypeShape before, TypeShape now, bool isRoot)
    {
        foreach (var member in before.Members)
        {
            var (key, name) = PartsOf(member);
            var reader = now.Members.Find(other => PartsOf(other).Key == key);
            var isDropped = now.Dropped.Contains(name);
            if (now.Members.Find(other => PartsOf(other).Name == name) is { } moved && moved != reader)
            {
                Report(before, name, $"{before.Name}.{name} had the key {key}, and now has {PartsOf(moved).Key}. Put [Key({key})] on it.");
            }
            else if (reader is null && !isDropped)
            {
                Report(
                    before, name,
                    $"{before.Name} no longer has the key {key} of {name}. If the member was renamed, put [Key({key})] on it. If its "
                    + $"values may be discarded, put [DroppedMember(\"{name}\")] on the type, and never use the key again.");
            }
            else if (reader is not null && isDropped)
            {
                ReportReuse(reader, name);
            }
            else if (reader is not null)
            {
                CompareMembers(before, member with { Name = name }, reader);
            }
        }

        foreach (var (key, name) in before.Retired.Select(PartsOf))
        {
            if (now.Members.Find(other => PartsOf(other).Key == key) is { } reader)
                ReportReuse(reader, name);
        }

        if (isCompared && !KeysOf(before).SequenceEqual(KeysOf(now)))
            Report(before, null, $"{before.Name} has other keys, and MessagePack also writes unset members. {ChangesResults}");

        void ReportReuse(ShapeMember reader, string dropped) => Report(
            before, dropped,
            $"{before.Name}.{PartsOf(reader).Name} has the key {PartsOf(reader).Key} of the dropped {dropped}. Give it a new key.");

        static IEnumerable<string> KeysOf(TypeShape shape) => shape.Members.Select(static member => PartsOf(member).Key);
    }

    protected override IEnumerable<string> SkippedIn(TypeShape before, TypeShape now) =>
        from member in now.Members.Select(PartsOf)
        where !before.Members.Select(PartsOf).Any(earlier => earlier.Key == member.Key || earlier.Name == member.Name)
        select member.Name;

    protected override void CompareMembers(TypeShape owner, ShapeMember before, ShapeMember now)
    {
        if (IsSame(owner.Format, before.Type, now.Type))
            return;
        Report(
            owner, before.Name,
            $"{owner.Name}.{before.Name} was {before.Type}, and is now {now.Type}. Restore the type, and add a member with a new key. A "
            + "larger integer or a nullable type can be deployed in two steps: accept this change in a release that writes only values of "
            + "the old type, and use the others in the next release.");
    }

    protected override void CompareNumbers(TypeShape owner, ShapeMember before, ShapeMember now)
    {
        if (before.Type == now.Type)
            return;
        Report(
            owner, before.Name,
            $"{owner.Name}.{before.Name} was {before.Type}, and is now {now.Type}. MessagePack stores enums as numbers. Declare it as "
            + $"{before.Name} = {before.Type}.");
    }

    protected override void CompareUnions(TypeShape before, TypeShape now)
    {
        foreach (var member in before.Members)
        {
            // A type that only one of the unions has may have been renamed.
            if (now.Members.Find(other => other.Name == member.Name) is { } reader
                && (reader == member || !(Has(now, member.Type) || Has(before, reader.Type))))
            {
                CompareMembers(before, member, reader);
                continue;
            }

            Report(
                before, member.Name,
                $"{before.Name} no longer has [Union({member.Name}, typeof({member.Type}))], or the same [UnionTag]. Keep that for as "
                + "long as stored data may contain the type.");
        }

        foreach (var added in now.Members.ExceptBy(before.Members.Select(static one => one.Name), static one => one.Name))
            ReportAddedSubtype(before, added.Type);

        static bool Has(TypeShape union, string type) => union.Members.Exists(member => member.Type == type);
    }

    /// <summary>Compares two references. The name of a contained type is not stored, so only its shape matters.</summary>
    private bool IsSame(string format, string before, string now)
    {
        if (Recorded.Find(format, before) is { Kind: not (ShapeKind.Opaque or ShapeKind.Collection) } shape
            && Code.Find(format, now) is { } type)
        {
            Visit(shape, type);
            return true;
        }

        var (from, to) = (TypeReferences.Split(before), TypeReferences.Split(now));
        return from.Head == to.Head && from.Arguments.Length == to.Arguments.Length
            && from.Arguments.Zip(to.Arguments).All(pair => IsSame(format, pair.First, pair.Second));
    }
}

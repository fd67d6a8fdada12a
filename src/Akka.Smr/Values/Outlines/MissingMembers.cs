using System.Text;
using Akka.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;
using Newtonsoft.Json;

namespace Akka.Smr.Values.Outlines;

/// <summary>
/// Finds the values in another node's state and messages for which this node's types have no member. It needs no state of its own, so a
/// member can answer before a decision is logged. It is not thread-safe.
/// </summary>
/// <param name="declared">The type of the state.</param>
/// <param name="sample">Any state, which selects the serializer; null for JSON.</param>
/// <param name="serialization">The actor system's serialization.</param>
[ExtensionApi]
internal sealed class MissingMembers(Type declared, object? sample, Akka.Serialization.Serialization serialization)
{
    private const ColumnMarks Values = ColumnMarks.Filled | ColumnMarks.Doubtful;

    private HashedTypes Types => field ??= new(IsJson ? UserJson.Of(serialization).MemberModel : null);

    private bool IsJson => sample is null || PayloadSerializers.For(serialization, sample) is NewtonSoftJsonSerializer;

    /// <summary>Returns true if the outline of a state may have a value that this node cannot keep.</summary>
    /// <param name="hashes">The hashes of the state.</param>
    /// <param name="isCertain">False if the value may also be what the other node's code would derive without the member.</param>
    public bool AreIn(in StateHashes hashes, out bool isCertain)
    {
        var marks = hashes.Outline.IsEmpty
            ? ColumnMarks.None
            : Find(StateOutline.Decode(hashes.Outline.Span, hashes.Doubts.Span), TypeModel.Of(declared));
        isCertain = marks.HasFlag(ColumnMarks.Filled);
        return marks != ColumnMarks.None;
    }

    /// <summary>Returns the name of a member, even an unset one, that a message loses when this node reads it; null if none.</summary>
    public string? FindIn(ReadOnlyMemory<byte> message)
    {
        if (!UserPayload.HasAllMembers(message.Span) || UserPayload.Decode(serialization, message) is not { } read)
            return null;
        var rewritten = UserPayload.Encode(serialization, read, RulesFor.Sent() with { PrecedesCommonTypes = false });
        if (!UserPayload.HasAllMembers(rewritten))
            return null;
        var dropped = TypeModel.Of(read.GetType()).FingerprintPlan.Reachable.Types
            .SelectMany(static model => DroppedMembers.Of(model.Type)).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var kept = CountNames(rewritten, dropped);
        return CountNames(message.Span, dropped).FirstOrDefault(name => name.Value > kept.GetValueOrDefault(name.Key)).Key;
    }

    private static Dictionary<string, int> CountNames(ReadOnlySpan<byte> payload, HashSet<string> skipped)
    {
        var counts = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        using var reader = new JsonTextReader(new StringReader(Encoding.UTF8.GetString(payload[1..])));
        (reader.DateParseHandling, reader.MaxDepth) = (DateParseHandling.None, null);
        while (reader.Read())
        {
            if (reader is not { TokenType: JsonToken.PropertyName, Value: string name } || name.StartsWith('$'))
                continue;
            if (skipped.Contains(name))
                reader.Skip();
            else
                counts[name] = counts.GetValueOrDefault(name) + 1;
        }

        return counts;
    }

    /// <summary>Returns the marks of the columns inside a column for which a type has no place.</summary>
    private ColumnMarks Find(StateOutline column, TypeModel own)
    {
        var marks = FindInChildren(column, own);

        // The other node may declare one of this type's subtypes in its place.
        return column.DeclaredType is { } name && (marks != ColumnMarks.None || own.Type.IsAbstract)
            ? FindInSubtype(column, own, name) ?? marks
            : marks;
    }

    private ColumnMarks FindInChildren(StateOutline column, TypeModel own) => column.Children.Aggregate(
        ColumnMarks.None,
        (marks, child) => marks | child switch
        {
            { Kind: ColumnKind.Subtype } => FindInSubtype(child, own, child.Name) ?? ColumnMarks.None,
            { Name: Column.ItemsName } => own.Kind == TypeKind.Collection ? Find(child, own.Collection.Item) : ColumnMarks.None,
            _ => FindInMember(child, own),
        });

    private ColumnMarks FindInMember(StateOutline column, TypeModel owner)
    {
        // The other node has retyped the owner, so its members have no counterparts.
        if (owner is not { Kind: TypeKind.Composite, Type.IsAbstract: false, FingerprintPlan.IsOpaque: false })
            return ColumnMarks.None;
        var type = Types.Of(owner);
        if (Array.Find(type.Members, one => one.Name == column.Name) is { } member)
            return member.IsIgnored ? ColumnMarks.None : Find(column, member.Access.Model);
        return type.RetiredNames().Contains(column.Name) ? ColumnMarks.None : column.Marks & Values;
    }

    /// <summary>
    /// Returns null if no subtype has the name. Several may have it, so a member counts as missing only if all of them lack it. The
    /// subtypes of a library's type may be in any assembly, and a generic one may have any arguments, so neither can be found.
    /// </summary>
    private ColumnMarks? FindInSubtype(StateOutline column, TypeModel own, uint name)
    {
        if (KnownTypes.IsLibrary(own.Type))
            return null;
        var found = new[] { own.Type.Assembly, declared.Assembly }.Distinct().SelectMany(one => HashedTypes.TypesByName(one)[name])
            .Where(type => type.ContainsGenericParameters || type.IsAssignableTo(own.Type))
            .Select(type => type.ContainsGenericParameters ? ColumnMarks.None : FindInChildren(column, TypeModel.Of(type))).ToList();
        return found.Count == 0 ? null : found.Aggregate(static (one, other) => one & other);
    }
}

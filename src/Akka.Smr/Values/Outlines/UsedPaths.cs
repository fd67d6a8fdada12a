using Akka.Smr.Runtime;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Values.Outlines;

/// <summary>
/// Records at which paths the states of logged decisions have had values. A member that lacks one of those has stopped already, so a leader
/// asks its members only about the others. It is not thread-safe.
/// </summary>
/// <remarks>
/// A <see cref="ColumnMarks.Doubtful"/> path counts once for each type of event, because it matters only if that type has changed too.
/// </remarks>
[ExtensionApi]
internal sealed class UsedPaths
{
    private readonly HashSet<ulong> _used = [];

    // The result of the last scan.
    private readonly List<(int Offset, ulong Key, bool IsNew)> _found = [];

    /// <summary>Records a logged decision's state, and one of its events.</summary>
    public void Add(in StateHashes hashes, ReadOnlySpan<byte> @event)
    {
        if (!Scan(hashes, @event))
            return;
        foreach (var (_, key, isNew) in _found)
        {
            if (isNew)
                _used.Add(key);
        }
    }

    /// <summary>Returns an outline in which only the new paths are marked, and a hash of those paths; null if there are none.</summary>
    public (StateHashes Hashes, ulong Key)? FindNew(in StateHashes hashes, ReadOnlySpan<byte> @event)
    {
        if (!Scan(hashes, @event))
            return null;
        var (outline, doubts, sum) = (hashes.Outline.ToArray(), hashes.Doubts.ToArray(), 0UL);
        foreach (var (offset, key, isNew) in _found)
        {
            if (isNew)
                sum += key;
            else
                StateOutline.Unmark(outline, doubts, offset);
        }

        return (new StateHashes { Outline = outline, Doubts = doubts }, sum | 1);
    }

    /// <summary>Hashes the type's name, with which the JSON starts. Returns 0 for an event without JSON members.</summary>
    private static ulong TypeOf(ReadOnlySpan<byte> @event) =>
        UserPayload.HasAllMembers(@event) && @event is [_, _, (byte)'{', ..] && @event.IndexOf("\","u8) is > 0 and var end
            ? ItemsHash.Of(@event[..end], isOrdered: true).Sum.Exact
            : 0;

    /// <summary>Lists the marked columns. Returns true if one of them is new.</summary>
    private bool Scan(in StateHashes hashes, ReadOnlySpan<byte> @event)
    {
        _found.Clear();
        if (hashes.Outline.IsEmpty)
            return false;
        var reader = new OutlineReader(hashes.Outline.Span, hashes.Doubts.Span);
        var root = reader.Read(default);
        return ScanChildren(ref reader, root, path: 0, hashes.HasDoubts ? TypeOf(@event) : 0);
    }

    private bool ScanChildren(ref OutlineReader reader, in OutlineReader.Entry parent, ulong path, ulong eventType)
    {
        var hasNew = false;
        for (var hasNext = parent.HasChildren; hasNext;)
        {
            var column = reader.Read(parent);
            var own = Fingerprint.Append(path, column.Name + 1UL);
            var isCertain = column.Kind == ColumnKind.Subtype || (column.Marks & ColumnMarks.Filled) != 0;
            if (isCertain || column.IsDoubtful)
            {
                var key = isCertain ? own : Fingerprint.Append(own, eventType);
                var isNew = !_used.Contains(own) && (isCertain || (eventType != 0 && !_used.Contains(key)));
                _found.Add((column.Offset, key, isNew));
                hasNew |= isNew;
            }

            hasNew |= ScanChildren(ref reader, column, own, eventType);
            hasNext = column.HasSibling;
        }

        return hasNew;
    }
}

using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>A part of the <see cref="RollbackLog"/>: successful commands, stored as positions in a block that the log shares.</summary>
internal sealed class PackedCommands
{
    private readonly PackedEntries _block;
    private readonly (int Entry, int BodyStart, int BodyLength)[] _positions;

    // The commands that the block alone cannot restore, such as those of timers, by their place in the sequence.
    private readonly Dictionary<int, (Entry, DoneCommand)> _others = [];

    /// <summary>Packs one or more commands, none of which is after the block.</summary>
    public PackedCommands(PackedEntries block, ReadOnlySpan<(Entry Entry, DoneCommand Command)> commands)
    {
        (_block, _positions, Last) = (block, new (int, int, int)[commands.Length], commands[^1].Entry.Index);
        for (var i = 0; i < commands.Length; i++)
        {
            var (entry, command) = commands[i];
            Bytes += entry.Size;
            if (block.Contains(entry) && command.TimerAnswers is null && entry.Payload.Span.Overlaps(command.Body.Span, out var start))
                _positions[i] = ((int)(entry.Index.Value - block.First.Value), start, command.Body.Length);
            else
                _others[i] = commands[i];
        }
    }

    /// <summary>The index of the last command.</summary>
    public LogIndex Last { get; }

    /// <summary>The total size of the commands' entries.</summary>
    public long Bytes { get; }

    public IEnumerable<(Entry Entry, DoneCommand Command)> Unpack() => Enumerable.Range(0, _positions.Length).Select(CommandAt);

    /// <summary>Returns the commands after an index, which must be below <see cref="Last"/>.</summary>
    public PackedCommands After(LogIndex index) => new(_block.From(index.Next), [.. Unpack().Where(done => done.Entry.Index > index)]);

    private (Entry, DoneCommand) CommandAt(int place)
    {
        if (_others.TryGetValue(place, out var other))
            return other;
        var position = _positions[place];
        var entry = _block.At(new LogIndex(_block.First.Value + position.Entry));
        return (entry, new DoneCommand(entry.Payload.Slice(position.BodyStart, position.BodyLength), TimerAnswers: null));
    }
}

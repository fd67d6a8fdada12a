using System.Collections.Immutable;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>The parts of the commands that exceed one message, in the order of their arrival. Immutable.</summary>
/// <remarks>The constants decide the outcome of log entries, so they are not settings.</remarks>
internal sealed class StagedParts
{
    public const int MaxCommandBytes = 16 << 20;

    public const long MaxBytes = 256 << 20;

    /// <summary>The time for which the parts of a node that has crashed are kept.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(2);

    private StagedParts(ImmutableList<StagePart> all) => (All, Bytes) = (all, all.Sum(static part => (long)part.Data.Length));

    public static StagedParts Empty { get; } = new([]);

    public ImmutableList<StagePart> All { get; }

    public long Bytes { get; }

    public static (StoreState Next, object Reply) Stage(StoreState state, StagePart part, in CommandContext now)
    {
        if (state.Staged.Bytes + part.Data.Length > MaxBytes)
            return (state, new StoreError(StoreError.TooMany, $"The large requests in progress exceed {MaxBytes} bytes. Retry later."));

        // The index makes the id unique, and the time keeps a restored group from repeating it.
        var kept = new StagePart(part) { Id = part.Id != 0 ? part.Id : now.Ticks + now.Index, ExpiresAt = now.Ticks + Retention.Ticks };
        return (state with { Staged = state.Staged.With([kept]) }, new Staged { Id = kept.Id });
    }

    public static (StoreState Next, object Reply) Drop(StoreState state, DropStaged request, in CommandContext now) =>
        (state with { Staged = state.Staged.Without(request.Id) }, new Staged { Id = request.Id });

    /// <summary>Returns the state without the parts that have expired.</summary>
    public static StoreState Expire(StoreState state, long ticks) =>
        state.Staged.All is [var oldest, ..] && oldest.ExpiresAt <= ticks ? state with { Staged = state.Staged.After(ticks) } : state;

    public StagedParts With(IReadOnlyCollection<StagePart> parts) => parts.Count == 0 ? this : new(All.AddRange(parts));

    public StagedParts Without(long id) => new(All.RemoveAll(part => part.Id == id));

    /// <summary>Returns the command; null if a part is missing.</summary>
    public LargeCommand? Assemble(RunStaged request)
    {
        var parts = All.Where(part => part.Id == request.Id).OrderBy(static part => part.Offset).ToList();
        return parts.Sum(static part => part.Data.Length) == request.Length
            ? LargeCommand.Parser.ParseFrom(Join([.. parts.Select(static part => part.Data)]))
            : null;
    }

    public static ByteString Join(IReadOnlyList<ByteString> parts)
    {
        var (bytes, offset) = (new byte[parts.Sum(static part => part.Length)], 0);
        foreach (var part in parts)
        {
            part.CopyTo(bytes, offset);
            offset += part.Length;
        }

        return UnsafeByteOperations.UnsafeWrap(bytes);
    }

    private StagedParts After(long ticks) => new(All.RemoveAll(part => part.ExpiresAt <= ticks));
}

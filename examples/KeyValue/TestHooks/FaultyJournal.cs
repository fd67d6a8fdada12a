using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql.Journal;

namespace KeyValue.TestHooks;

/// <summary>The journal of a node with test hooks: the real SQL journal, with fault injection.</summary>
internal sealed class FaultyJournal(Config config) : SqlWriteJournal(config)
{
    private readonly JournalFaults _faults = JournalFaults.Get(Context.System);

#nullable disable annotations // Null means success here, whatever the base class's annotations say.
    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var writes = messages.ToArray();
        var faults = _faults.Current;
        // Call the real journal before the first await, while this method still runs inside its actor. Only the reply is delayed.
        var written = faults.FailWrites || faults.RejectWrites ? null : base.WriteMessagesAsync(writes, cancellationToken);
        if (faults.DelayMs > 0)
            await Task.Delay(faults.DelayMs, cancellationToken).ConfigureAwait(false);
        for (var changed = _faults.Changed; _faults.Current.Hang; changed = _faults.Changed)
            await changed.ConfigureAwait(false);
        if (written is not null)
            return await written.ConfigureAwait(false);
        return faults.RejectWrites
            ? writes.Select(Exception (_) => new InvalidDataException("The write was rejected by an injected fault.")).ToImmutableArray()
            : throw new IOException("The write failed because of an injected fault.");
    }
#nullable restore annotations

    public override Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback) =>
        _faults.Current.FailRecovery
            ? Task.FromException(new IOException("The replay failed because of an injected fault."))
            : base.ReplayMessagesAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, recoveryCallback);

    public override Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        _faults.Current.FailRecovery
            ? Task.FromException<long>(new IOException("The replay failed because of an injected fault."))
            : base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken);
}

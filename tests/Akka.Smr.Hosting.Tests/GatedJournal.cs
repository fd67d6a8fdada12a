using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Smr.Hosting.Tests;

/// <summary>A journal whose reads block until the test releases them.</summary>
public sealed class GatedJournal : MemoryJournal
{
    /// <summary>The plugin's configuration, as an application would write it.</summary>
    public const string Hocon = """
        akka.persistence.journal.gated {
          class = "Akka.Smr.Hosting.Tests.GatedJournal, Akka.Smr.Hosting.Tests"
          plugin-dispatcher = "akka.actor.default-dispatcher"
        }
        """;

    /// <summary>Complete this to release the reads.</summary>
    public static TaskCompletionSource Gate { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <inheritdoc />
    public override async Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        await Gate.Task;
        await base.ReplayMessagesAsync(context, persistenceId, fromSequenceNr, toSequenceNr, max, recoveryCallback);
    }

    /// <inheritdoc />
    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        await Gate.Task.WaitAsync(cancellationToken);
        return await base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken);
    }
}

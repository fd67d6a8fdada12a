using System.Collections.Immutable;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Smr.Tests.Support;

/// <summary>An in-memory journal whose writes hang for some persistence ids and fail for others.</summary>
internal sealed class UnrulyJournal : MemoryJournal
{
    public const string Config = """
        akka.persistence.journal {
          plugin = "akka.persistence.journal.unruly"
          unruly {
            class = "Akka.Smr.Tests.Support.UnrulyJournal, Akka.Smr.Tests"
            replay-filter.mode = fail
            circuit-breaker { max-failures = 1, call-timeout = 60s, reset-timeout = 60s }
          }
        }
        """;

    /// <summary>Writes hang forever if the persistence id contains this text.</summary>
    public const string Hangs = "hangs";

    /// <summary>Writes fail if the persistence id contains this text.</summary>
    public const string Fails = "fails";

    protected override Task<IImmutableList<Exception?>?> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var writes = messages.ToList();
        return writes[0].PersistenceId switch
        {
            var id when id.Contains(Hangs, StringComparison.Ordinal) => new TaskCompletionSource<IImmutableList<Exception?>?>().Task,
            var id when id.Contains(Fails, StringComparison.Ordinal) =>
                Task.FromException<IImmutableList<Exception?>?>(new IOException("disk on fire")),
            _ => base.WriteMessagesAsync(writes, cancellationToken)!,
        };
    }
}

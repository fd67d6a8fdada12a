using System.Collections.Immutable;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Product.Simulation.Workloads.Projections;

/// <summary>The database of one projection, outside the cluster. Its connections fail before and after commits.</summary>
internal sealed class ProjectionDatabase(ClientPool clients)
{
    private (ProjectionRow Row, ImmutableList<AggregateEvent> Events)? _backup;

    public ProjectionRow Row { get; private set; } = ProjectionRow.Unused;

    /// <summary>The application's table: each applied event, in order.</summary>
    public ImmutableList<AggregateEvent> Events { get; private set; } = [];

    /// <summary>The number of resets and restores, each of which may remove events.</summary>
    public int Rollbacks { get; private set; }

    /// <summary>The table as each rollback and the first fork have found it. After a fork, events may be late.</summary>
    public List<ImmutableList<AggregateEvent>> TablesBeforeForks { get; } = [[]];

    /// <summary>The source with which version 1.4.0 would begin a version; null if it is that of this release.</summary>
    public string? FormerSource { get; init; }

    public IProjectionStore ConnectFrom(Host host) => new Connection(this, clients, new TaskClock(host.System));

    public void BackUp() => _backup = (Row, Events);

    public void Restore()
    {
        if (_backup is not { } backup)
            return;
        (Row, Events) = backup;
        OnRollback();
        clients.Run.Count("projection's database restored");
    }

    private void OnRollback()
    {
        Rollbacks++;
        TablesBeforeForks.Add([]);
    }

    /// <summary>Each call waits on its node's clock, so a paused node sends its write after another runner has taken over.</summary>
    private sealed class Connection(ProjectionDatabase database, ClientPool clients, TaskClock clock) : IProjectionStore
    {
        public async Task<ProjectionRow> Load(CancellationToken cancellation)
        {
            await Travel(cancellation);
            return database.Row;
        }

        public async Task Reset(ProjectionRow next, CancellationToken cancellation)
        {
            await Travel(cancellation);
            if (database.Row.Version >= next.Version)
                return;
            var isAsFormerRelease = database.FormerSource is not null && clients.Run.Forks.Count == 0 && Fails(0.6);
            database.Row = isAsFormerRelease ? next with { Source = database.FormerSource! } : next;
            database.Events = [];
            database.OnRollback();
            await Travel(cancellation);
        }

        public async Task<bool> Apply(long token, ProjectionRow next, IReadOnlyList<object> events, CancellationToken cancellation)
        {
            await Travel(cancellation);
            if (database.Row.Token != token)
            {
                clients.Run.Count(events.Count > 0 ? "projection's batch fenced" : "projection's renewal fenced");
                return false;
            }

            if (events.Count > 1 && Fails(0.1))
                throw new EventFailedException("The batch is too large.", new InvalidOperationException());
            if (next.Source != database.Row.Source)
                clients.Run.Count("projection switched from the history to the feeds");
            database.Row = next;
            database.Events = database.Events.AddRange(events.Cast<AggregateEvent>());
            if (clients.Run.Forks.Count == 0)
                database.TablesBeforeForks[^1] = database.Events;
            await Travel(cancellation);
            return true;
        }

        public Task<bool> MaySkip(object failed, Exception failure)
        {
            clients.Run.Fail(Oracle.Violations.UnexpectedError, $"A projection was asked to skip {failed}: {failure}");
            return Task.FromResult(false);
        }

        public Task<bool> Skip(long token, ProjectionRow next, ProjectedEvent failed, Exception failure, CancellationToken cancellation) =>
            throw new NotSupportedException();

        private bool Fails(double chance) => !clients.IsStopped && clients.Random.Chance(chance);

        private async Task Travel(CancellationToken cancellation)
        {
            var isSlow = Fails(0.01);
            await clock.Delay(TimeSpan.FromMilliseconds(1 + clients.Random.Next(isSlow ? 4000 : 20)), cancellation);
            if (Fails(0.02))
                throw new IOException("The connection has dropped.");
        }
    }
}

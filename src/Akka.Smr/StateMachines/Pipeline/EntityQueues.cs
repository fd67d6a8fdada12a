using System.Diagnostics.CodeAnalysis;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>The queues and speculations of the entities that have commands in the <see cref="DecisionPipeline"/>.</summary>
internal sealed class EntityQueues : ISpeculations
{
    private readonly Dictionary<string, EntityQueue> _queues = new(StringComparer.Ordinal);

    // The queues in which a command may have become ready.
    private readonly Queue<EntityQueue> _runnable = new();

    /// <summary>The session header of the command that was prepared last.</summary>
    public ReadOnlyMemory<byte> PreparedSession { get; set; }

    ReadOnlyMemory<byte> ISpeculations.SessionName => SessionCommand.TryDecode(PreparedSession, out var session) ? session.Name : default;

    (object? Speculation, bool HasWaiting) ISpeculations.Of(string entity) =>
        _queues.TryGetValue(entity, out var queue) ? (queue.Speculation, queue.Waiting.Count > 0) : (null, false);

    public EntityQueue? Find(string entity) => _queues.GetValueOrDefault(entity);

    public EntityQueue GetOrAdd(string entity, int partition)
    {
        if (!_queues.TryGetValue(entity, out var queue))
            _queues.Add(entity, queue = new EntityQueue(entity, partition));
        return queue;
    }

    public void RemoveIfIdle(EntityQueue queue)
    {
        if (queue is { InFlight: 0, Waiting.Count: 0, Parked: null } && Find(queue.Entity) == queue)
            _queues.Remove(queue.Entity);
    }

    /// <summary>Counts the commands of a partition that are not applied yet.</summary>
    public int CountIn(int partition) => _queues.Values.Where(queue => queue.Partition == partition).Sum(static queue => queue.Count);

    public void MarkRunnable(EntityQueue queue) => _runnable.Enqueue(queue);

    public bool TryTakeRunnable([NotNullWhen(true)] out EntityQueue? queue) => _runnable.TryDequeue(out queue);

    /// <summary>Counts a decision as in flight for the further entities that it changes.</summary>
    public void Join(PendingCommand command, IReadOnlyList<(CommandTarget Target, object Speculation)> others)
    {
        foreach (var ((entity, partition), speculation) in others)
        {
            var queue = GetOrAdd(entity!, partition);
            queue.Speculation = speculation;
            queue.InFlight++;
            queue.Joined++;
            (command.OtherQueues ??= []).Add(queue);
        }
    }

    /// <summary>Records that a command's result is no longer in flight. A speculation ends with the last result that it includes.</summary>
    public void EndFlight(PendingCommand command)
    {
        if (command.OtherQueues is not null)
            Leave(command);
        if (command.Queue is { } queue)
            EndFlight(queue);
    }

    private void EndFlight(EntityQueue queue)
    {
        if (--queue.InFlight > 0)
            return;
        queue.Speculation = null;
        queue.HasRetryInFlight = false;
        _runnable.Enqueue(queue);
    }

    private void Leave(PendingCommand command)
    {
        foreach (var queue in command.OtherQueues!)
        {
            queue.Joined--;
            EndFlight(queue);
        }

        command.OtherQueues = null;
    }
}

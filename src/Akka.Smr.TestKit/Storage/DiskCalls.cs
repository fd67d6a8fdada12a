using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.TestKit.Loop;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Smr.TestKit.Storage;

/// <summary>
/// One plugin's access to its node's disk. Results are tasks that the loop completes, so their continuations run inline in the loop. A call
/// that exceeds the plugin's circuit breaker timeout fails, although its write may still take effect.
/// </summary>
internal sealed class DiskCalls
{
    private readonly ExtendedActorSystem _system;
    private readonly TimeSpan _timeout;
    private readonly Queue<(TaskCompletionSource Answer, long Deadline)> _pending = new();
    private bool _isTimerArmed;

    public DiskCalls(ActorSystem system, Config plugin)
    {
        _system = (ExtendedActorSystem)system;
        _timeout = plugin.GetTimeSpan("simulated-call-timeout");
        Process = SimulatedScheduler.ProcessOf(system);
    }

    public Incarnation Process { get; }

    public SimulatedDisk Disk => Process.Node.Disk;

    /// <summary>Simulates a read. The caller may access the disk's rows once the task has completed.</summary>
    public Task Read(string what) => Submit(done => Disk.Read(Process, what, done));

    /// <summary>Writes rows atomically.</summary>
    public Task Write(DiskFile file, IReadOnlyList<RowChange> rows) => Submit(done => Disk.Write(file, Process, rows, done));

    /// <summary>Removes rows atomically. The rows are selected when the disk executes the operation.</summary>
    public Task Remove(DiskFile file, string what, Func<DiskRows, IReadOnlyList<RowChange>> rows) =>
        Submit(done => Disk.Remove(file, Process, what, rows, done));

    /// <summary>Runs a transaction when the disk executes the operation. It changes the rows itself, or returns why it does not.</summary>
    public async Task Transact(DiskFile file, string what, bool needsSpace, Func<string?> transaction)
    {
        string? refusal = null;
        await Submit(done => Disk.Transact(file, Process, what, needsSpace, () => refusal = transaction(), done)).ConfigureAwait(false);
        if (refusal is not null)
            throw new IOException(refusal);
    }

    /// <summary>Serializes an object with the system's serializers.</summary>
    public StoredPayload Encode(object payload) => AkkaSerialization.WithTransport(_system, (_system, payload), static given =>
    {
        var serializer = given._system.Serialization.FindSerializerFor(given.payload);
        var manifest = AkkaSerialization.ManifestFor(serializer, given.payload);
        return new StoredPayload(serializer.Identifier, manifest, serializer.ToBinary(given.payload));
    });

    /// <summary>Deserializes a stored object.</summary>
    public object Decode(StoredPayload payload) => _system.Serialization.Deserialize(payload.Bytes, payload.SerializerId, payload.Manifest);

    private Task Submit(Action<Action<Exception?>> ask)
    {
        var answer = new TaskCompletionSource();
        ask(error =>
        {
            if (error is null)
                answer.TrySetResult();
            else
                answer.TrySetException(error);
        });
        _pending.Enqueue((answer, Process.Loop.Now + _timeout.Ticks));
        ArmTimeout();
        return answer.Task;
    }

    /// <summary>
    /// Arms the timeout timer. All calls have the same timeout, so the oldest expires first and one timer serves them all.
    /// </summary>
    private void ArmTimeout()
    {
        while (_pending.TryPeek(out var first) && first.Answer.Task.IsCompleted)
            _pending.Dequeue();
        if (_isTimerArmed || !_pending.TryPeek(out var next))
            return;
        _isTimerArmed = true;
        Process.Loop.At(next.Deadline, new Callback(TraceKind.Disk, Process, "patience", 0, () =>
        {
            _isTimerArmed = false;
            while (_pending.TryPeek(out var late) && late.Deadline <= Process.Loop.Now)
            {
                _pending.Dequeue();
                if (late.Answer.TrySetException(new TimeoutException($"The disk did not answer within {_timeout}.")))
                    Process.Loop.CountFault("disk too slow");
            }

            ArmTimeout();
        }));
    }
}

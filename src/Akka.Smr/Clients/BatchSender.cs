using System.Buffers.Binary;
using System.Text;
using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Transport.Batching;

namespace Akka.Smr.Clients;

/// <summary>Sends a proxy's queued requests to the replicas, in batches.</summary>
internal sealed class BatchSender(ProxyContext proxy, ProxyQueues queues, PendingTable pending, MessageBatcher batcher)
{
    // The settings of a batch leave no room for trace states, so they must fit in the spare bytes of FrameBudget.EnvelopeBytes.
    private const int MaxTraceStateBytes = 2048;

    public void Send(RequestQueue queue, TimeSpan now)
    {
        while (now >= queue.PausedUntil && queue.HasWork && RoomIn(queue) is > 0 and var room
            && proxy.Routing.TargetOf(queue, now) is { } target && queue.ActiveBatches < proxy.Routing.MaxInflightBatches(queue, target))
        {
            if (proxy.Routing.Replicas.At(target) is not { } replica)
            {
                if (!proxy.Routing.Finder.OnNotLeader(target, hint: null))
                    queue.Pause(now, TimeSpan.Zero);
                continue;
            }

            var batch = queue.TakeBatch(Math.Min(room, proxy.Settings.MaxBatchRequests), proxy.Settings.MaxBatchBytes);
            proxy.Order.RenewEpochs(batch);
            var inflight = proxy.Inflight.Send(queue, target, batch, now + queues.ReplyTimeoutOf(queue));
            inflight.SentAt = proxy.PreciseNow;
            inflight.SentAmong = queue.ActiveRequests;
            var requests = inflight.Attempts.ConvertAll(sent => new Request(sent.Id, KindOf(sent.Request), sent.Request.Payload)
            {
                Bound = sent.Request.Bound,
                Mark = sent.Request.Mark,
                SessionRootId = sent.Request.SessionRootId,
                Order = proxy.Order.StampOf(sent.Request, pending.First!),
            });
            proxy.Metrics.BatchSent();
            batcher.Tell(
                replica,
                queue.Consistency is { } consistency
                    ? new QueryBatch(consistency, requests) { AnswerImmediately = queue == queues.ImmediateQueries }
                    : new CommandBatch(requests)
                    {
                        Spans = SpansOf(inflight),
                        TraceStates = TraceStatesOf(inflight),
                        Replier = proxy.Routing.ReplierFor(target, now),
                        Zone = proxy.Settings.Zone,
                        SeenStamp = proxy.Seen.Value,
                    },
                proxy.Self);
        }
    }

    public void CloseSession()
    {
        if (!proxy.Session.IsOpen || proxy.Routing.Finder.Target is not { } target || proxy.Routing.Replicas.At(target) is not { } replica)
            return;
        var id = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(id, proxy.Session.Id);
        var request = new Request(proxy.Inflight.NextId(), EntryKind.CloseSession, id) { SessionRootId = proxy.Session.RootId };
        replica.Tell(new CommandBatch([request]), ActorRefs.NoSender);
    }

    private int RoomIn(RequestQueue queue) =>
        queue == queues.Commands ? proxy.Window.LimitAt(proxy.PreciseNow) - queue.ActiveRequests : int.MaxValue;

    private static Dictionary<long, string>? SpansOf(InflightBatch inflight)
    {
        Dictionary<long, string>? spans = null;
        foreach (var sent in inflight.Attempts)
        {
            if (sent.Request.Activity is { Recorded: true, Id: { } span })
                (spans ??= []).Add(sent.Id, span);
        }

        return spans;
    }

    private static Dictionary<long, string>? TraceStatesOf(InflightBatch inflight)
    {
        Dictionary<long, string>? states = null;
        var room = MaxTraceStateBytes;
        foreach (var sent in inflight.Attempts)
        {
            if (sent.Request.Activity is not { Recorded: true, TraceStateString: { Length: > 0 } state })
                continue;
            var bytes = Encoding.UTF8.GetByteCount(state) + FrameBudget.BytesPerRequest;
            if (bytes > room)
                continue;
            room -= bytes;
            (states ??= []).Add(sent.Id, state);
        }

        return states;
    }

    private static EntryKind KindOf(PendingRequest request) => request.Kind switch
    {
        RequestKind.Query => default,
        RequestKind.Opening => EntryKind.OpenSession,
        RequestKind.Idempotent => EntryKind.Command,
        _ => EntryKind.SessionCommand,
    };
}

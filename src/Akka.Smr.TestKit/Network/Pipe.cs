using Akka.Smr.TestKit.Loop;
using Google.Protobuf;

namespace Akka.Smr.TestKit.Network;

internal enum SegmentKind
{
    Open,
    Frame,
    End,
    Reset,
}

/// <summary>A unit of data that travels through a pipe.</summary>
internal readonly record struct Segment(SegmentKind Kind, ByteString? Frame)
{
    public static readonly Segment Open = new(SegmentKind.Open, null);
    public static readonly Segment End = new(SegmentKind.End, null);
    public static readonly Segment Reset = new(SegmentKind.Reset, null);

    public long SentAt { get; init; }
}

/// <summary>
/// One direction of a connection. Segments arrive in order, each when its own latency and that of all earlier ones have elapsed. Only the
/// first segment has an event in the loop.
/// </summary>
internal sealed class Pipe(Connection connection, Link link) : LoopEvent(TraceKind.Frame, null)
{
    private const int MaxLosses = 8;
    private const int MaxRecentFrames = 8;

    // The first byte of an Akka.Remote frame that carries a message, as opposed to a control frame.
    private const byte MessageTag = 0x0A;

    private static readonly long RetransmissionDelay = TimeSpan.FromMilliseconds(200).Ticks;

    private readonly Queue<(Segment Segment, long Arrival)> _inFlight = new();
    private readonly Queue<Segment> _arrived = new();
    private long _lastArrival;
    private long _stalls;
    private bool _scheduled;
    private bool _stalled;
    private bool _broken;

    /// <summary>The receiving process, for which arriving segments wait. Null until the connection is accepted.</summary>
    public override Incarnation? Owner => Destination.Process;

    public Link Link => link;

    public ConnectionEnd Destination { get; set; } = null!;

    public bool HasSegmentsInFlight => _inFlight.Count > 0;

    public override TraceKind Kind => Head switch
    {
        SegmentKind.Open => TraceKind.Open,
        SegmentKind.Frame or null => TraceKind.Frame,
        _ => TraceKind.Close,
    };

    // The frames' content is excluded, because Akka.Cluster's heartbeats carry the real time.
    public override ulong Detail => StableHash.Add((ulong)connection.Number, ((ulong)_inFlight.Count << 8) | (ulong)(Head ?? 0));

    public override string Name => link.Name;

    private SegmentKind? Head => _inFlight.TryPeek(out var next) ? next.Segment.Kind : null;

    private ConnectionEnd Source => Destination.Peer;

    private EventLoop Loop => connection.Loop;

    public void Push(Segment segment)
    {
        if (_broken)
            return;
        var latency = link.Latency.Sample(link.Random);
        for (var losses = 1; link.Random.Chance(link.Loss); losses++)
        {
            Loop.CountFault("packet lost");
            if (losses == MaxLosses)
            {
                connection.Reset("too many packets were lost");
                return;
            }

            latency += RetransmissionDelay << (losses - 1);
        }

        _lastArrival = Math.Max(_lastArrival, Loop.Now + latency);
        _inFlight.Enqueue((segment with { SentAt = Loop.Now }, _lastArrival));
        if (_stalled && _inFlight.Count == 1)
            AwaitTimeout();
        Schedule();
    }

    /// <summary>Holds all segments until <see cref="Resume"/>.</summary>
    public void Stall()
    {
        if (_stalled)
            return;
        _stalled = true;
        _stalls++;
        if (_inFlight.Count > 0)
            AwaitTimeout();
    }

    public void Resume(IReadOnlyList<Link> links)
    {
        if (!_stalled || !links.Contains(link) || Destination is { Closed: true })
            return;
        _stalled = false;
        _lastArrival = Math.Max(_lastArrival, Loop.Now + link.Random.Next(TimeSpan.Zero, TimeSpan.FromSeconds(1)).Ticks);
        Schedule(_lastArrival);
    }

    /// <summary>Drops the segments in flight. Recently delivered messages may be duplicated on another connection.</summary>
    public void Break(bool mayDuplicate)
    {
        _broken = true;
        _inFlight.Clear();
        while (mayDuplicate && _arrived.TryDequeue(out var segment))
        {
            if (link.Random.Chance(link.Duplication))
                link.Duplicates.Enqueue(new ArrivedFrame(Source.Process!, Destination.Process!, segment.Frame!, segment.SentAt));
        }
    }

    /// <summary>Ends the sending side abruptly: only a prefix of the segments in flight arrives, followed by a reset.</summary>
    public void Abort()
    {
        if (_broken)
            return;
        var left = link.Random.Next(_inFlight.Count + 1);
        var arriving = _inFlight.Take(left).ToList();
        _inFlight.Clear();
        foreach (var item in arriving)
            _inFlight.Enqueue(item);
        Push(Segment.Reset);
        _broken = true;
    }

    public override void Execute()
    {
        _scheduled = false;
        if (link.PartitionedSince is not null && _inFlight.Count > 0)
        {
            Loop.CountFault("frame held back");
            Stall();
        }

        if (_stalled || !_inFlight.TryPeek(out var next))
            return;
        if (next.Segment.Kind == SegmentKind.Open && Destination.Transport is null)
        {
            FindListener();
            return;
        }

        _inFlight.Dequeue();
        Deliver(next.Segment);
        Schedule();
    }

    /// <summary>Finds the process that listens for the connection. The segment is redelivered to that process when it runs.</summary>
    private void FindListener()
    {
        if (!link.To.IsPowered)
        {
            Stall();
        }
        else if (connection.Network.Listener(connection.Endpoint) is { Listener: not null } listener)
        {
            Destination.Transport = listener;
            _scheduled = true;
            Loop.At(Loop.Now, this);
        }
        else
        {
            Break(mayDuplicate: false);
            Destination.Closed = true;
            Source.CloseAfter(link.Latency.Sample(link.Random), "the connection was refused");
        }
    }

    private void Deliver(Segment segment)
    {
        switch (segment.Kind)
        {
            case SegmentKind.Open:
                Destination.Open();
                if (Destination == connection.Server)
                    Destination.Out.Push(Segment.Open);
                break;
            case SegmentKind.Frame:
                Destination.Receive(segment.Frame!);
                if (segment.Frame!.Length > 0 && segment.Frame[0] == MessageTag)
                    OnMessageDelivered(segment);
                break;
            case SegmentKind.End:
                Destination.Out.Break(mayDuplicate: false);
                Destination.CloseNow("the peer closed the connection");
                break;
            default:
                Destination.CloseNow("the peer reset the connection");
                break;
        }
    }

    /// <summary>Records a delivered message, and delivers any pending duplicates from an earlier connection.</summary>
    private void OnMessageDelivered(Segment message)
    {
        if (link.Duplication > 0)
        {
            if (_arrived.Count == MaxRecentFrames)
                _arrived.Dequeue();
            _arrived.Enqueue(message);
        }

        while (link.Duplicates.TryDequeue(out var repeat))
        {
            // Drop duplicates whose sending or receiving process has died since.
            if (repeat.From != Source.Process || repeat.To != Destination.Process)
                continue;
            Loop.CountFault("message repeated");
            connection.Network.Repeated?.Invoke(repeat);
            Destination.Receive(repeat.Frame);
        }
    }

    private void Schedule() => Schedule(0);

    private void Schedule(long earliest)
    {
        if (_scheduled || _stalled || !_inFlight.TryPeek(out var next))
            return;
        _scheduled = true;
        Loop.At(Math.Max(earliest, next.Arrival), this);
    }

    /// <summary>Aborts the connection if the sender gets no response within the retransmission timeout.</summary>
    private void AwaitTimeout()
    {
        var stall = _stalls;
        Loop.At(Loop.Now + connection.Network.RetransmissionTimeout.Ticks,
            new Callback(TraceKind.Close, null, "retransmission timeout", (ulong)connection.Number, () =>
        {
            if (_stalled && _stalls == stall)
                Source.Abort("the peer does not answer");
        }));
    }
}

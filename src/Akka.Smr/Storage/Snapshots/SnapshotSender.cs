using Akka.Actor;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// Sends one snapshot to one peer. <see cref="SnapshotSending"/> decides what to send and when. This class reads the bytes, one piece at a
/// time, and fails the transfer if the peer is silent for too long.
/// </summary>
internal sealed class SnapshotSender
{
    private readonly SendSnapshotTo _request;
    private readonly GroupSettings _settings;
    private readonly GroupId _group;
    private readonly Identity _self;
    private readonly IActorRef _replica;
    private readonly MessageCompressor _compressor;
    private readonly SnapshotSending _sending;
    private readonly Action<SnapshotSender, SnapshotReadFailure?> _ended;
    private SnapshotReader? _reader;
    private TimeSpan _lastAckAt;
    private long? _acknowledgedBytes;
    private bool _isReading;
    private bool _hasEnded;

    /// <summary>
    /// Prepares a transfer. Unless it is stopped first, it calls <paramref name="ended"/> once, with the failure or null.
    /// </summary>
    public SnapshotSender(
        SendSnapshotTo request,
        GroupSettings settings,
        GroupId group,
        Identity self,
        IActorRef replica,
        MessageCompressor compressor,
        TimeSpan now,
        Action<SnapshotSender, SnapshotReadFailure?> ended)
    {
        (_request, _settings, _group, _self, _replica, _lastAckAt, _ended) = (request, settings, group, self, replica, now, ended);
        _compressor = compressor;
        _sending = new SnapshotSending(
            request.Snapshot.Transfer, settings.SnapshotChunkBytes, settings.SnapshotWindowChunks, settings.SnapshotRetryInterval, now);
    }

    /// <summary>The receiving peer.</summary>
    public Identity To => _request.To;

    /// <summary>The peer's name, for the log.</summary>
    public string PeerName => _request.PeerName ?? To.ToString();

    /// <summary>The snapshot that is being sent.</summary>
    public SnapshotMeta Snapshot => _request.Snapshot;

    /// <summary>The time at which <see cref="OnTick"/> is due.</summary>
    public TimeSpan Deadline
    {
        get
        {
            var silence = _lastAckAt + _settings.Raft.SnapshotTransferTimeout;
            return silence < _sending.Deadline ? silence : _sending.Deadline;
        }
    }

    /// <summary>Starts the transfer by reading the manifest.</summary>
    public void Begin(SnapshotStoreClient store, SnapshotIds ids) => SnapshotReader.Open(store, ids, Snapshot, (reader, failure) =>
    {
        if (_hasEnded)
            return;
        _reader = reader;
        if (failure is not null)
            End(failure);
        else if (_sending.IsDone)
            End(null);
        else
            Pump();
    });

    /// <summary>Handles the peer's acknowledgement.</summary>
    public void OnReceived(SnapshotChunkReceived received, TimeSpan now)
    {
        if (received.Transfer != _sending.Transfer || received.Received < 0 || received.Received > Snapshot.Length)
            return;
        _lastAckAt = now;
        _acknowledgedBytes = received.Received;
        _sending.OnAcknowledged(received.Transfer, received.Received, received.IsGap, now);
        if (_sending.IsDone)
            End(null);
        else
            Pump();
    }

    /// <summary>Checks the timeout and resends unacknowledged chunks.</summary>
    public void OnTick(TimeSpan now)
    {
        if (now - _lastAckAt >= _settings.Raft.SnapshotTransferTimeout)
        {
            End(new SnapshotReadFailure($"the peer has not responded for {_settings.Raft.SnapshotTransferTimeout.TotalSeconds} s", false));
            return;
        }

        _sending.OnTick(now, _acknowledgedBytes);
        Pump();
    }

    /// <summary>Fails the transfer if it goes to another address, so that the next one need not wait for the timeout.</summary>
    public void OnPeerAt(Address address)
    {
        if (!_request.Peer.Path.Address.Equals(address))
            End(new SnapshotReadFailure($"the peer has moved to {address}", false));
    }

    /// <summary>Stops sending, without calling back.</summary>
    public void Stop() => _hasEnded = true;

    private void Pump()
    {
        if (_hasEnded || _isReading || _reader is null || !_sending.TryNext(out var offset, out var length))
            return;
        _isReading = true;
        _reader.ReadRange(offset, length, (bytes, failure) =>
        {
            _isReading = false;
            if (_hasEnded)
                return;
            if (failure is not null)
            {
                End(failure);
                return;
            }

            // Use the replica as sender: the peer replies to the sender, and all replies must pass through the replica.
            var chunk = new SnapshotChunk(_group, _self, To, _sending.Transfer, offset, bytes);
            _compressor.Tell(_request.Peer, chunk, _replica, Traffic.Snapshot, length);
            Pump();
        });
    }

    private void End(SnapshotReadFailure? failure)
    {
        if (_hasEnded)
            return;
        _hasEnded = true;
        _ended(this, failure);
    }
}

using System.Security.Cryptography;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Ledger.Verification;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>
/// Halts a validator whose data folder was restored or cloned. A process votes only after it has asked a quorum about its key, and has
/// fetched their blocks. An old copy then finds a vote that it has not stored. A current copy finds the running process's objection to its
/// random id. Both have this validator's own signature, so a faulty peer can cause no halt.
/// </summary>
internal sealed class CopyDetector(ValidatorContext context)
{
    private const int ProcessIdBytes = 16;

    // A running process needs one tick to learn of this one and another to object, and this one needs a third to ask.
    private const int NeededSightings = 5;

    private readonly ByteString _process = WireCodec.Wrap(RandomNumberGenerator.GetBytes(ProcessIdBytes));
    private readonly Dictionary<VerifyingKey, Peer> _peers = [];

    public bool MayVote { get; private set; } = context.Setup.AllowsCopies;

    /// <summary>Asks all peers. Returns true if the validator may vote from now on.</summary>
    public bool Tick()
    {
        if (context.Setup.AllowsCopies)
            return false;
        foreach (var key in context.Peers)
            context.Network.Send(key, new Wire.Frame { Presence = new() { Process = _process, Objection = ObjectionFor(Of(key)) } });
        var validators = context.Membership.Validators;
        if (MayVote || validators.Count(HasNoObjection) < Quorums.Of(validators.Count))
            return false;
        return MayVote = true;
    }

    public void OnSighting(VerifyingKey key, Wire.Sighting sighting)
    {
        if (sighting.Process != _process)
            return;
        if (sighting.LastVote is { } vote)
            Check(vote.Read());
        if (sighting.Other?.Objection is { } objection && objection.Content == _process
            && context.Key.PublicKey.Verify(context.Genesis.Signatures.OfObjection(_process), objection.Signature.Span))
            throw new InvalidOperationException("Another process runs with its key, from a copy of its data folder. Keep only one.");

        var peer = Of(key);
        peer.Sightings++;
        peer.FirstHeight ??= sighting.Height;
        peer.OtherProcess = sighting.Other?.Process;
    }

    /// <summary>Examines a decision, which a peer still has after a restart.</summary>
    public void OnDecision(Certified decision, int self)
    {
        if (!context.Setup.AllowsCopies && decision.Certificate.Votes.FirstOrDefault(vote => vote.Signer == self) is { } own)
            Check(own);
    }

    private void Check(Vote vote)
    {
        if (context.Votes.MayHaveSigned(vote)
            || !context.Key.PublicKey.Verify(context.Genesis.Signatures.OfVote(vote.Statement), vote.Signature.Span))
            return;
        throw new InvalidOperationException(
            $"Its key has signed a vote at height {vote.Height}, round {vote.Round}, which its storage lacks. Its data folder was restored "
            + "or cloned. Use the latest folder, or create a key in a new folder and amend the roster.");
    }

    private bool HasNoObjection(VerifyingKey key) =>
        key.Equals(context.Key.PublicKey) || (Of(key).Sightings >= NeededSightings && Of(key).FirstHeight <= context.Blocks.Head.Height);

    private Wire.Signed? ObjectionFor(Peer peer)
    {
        if (MayVote && peer.OtherProcess is { Length: ProcessIdBytes } other && other != _process && other != peer.Objection?.Content)
        {
            var signature = context.Key.Sign(context.Genesis.Signatures.OfObjection(other));
            peer.Objection = new Wire.Signed { Content = other, Signature = WireCodec.Wrap(signature) };
        }

        return peer.Objection;
    }

    private Peer Of(VerifyingKey key) => _peers.TryGetValue(key, out var peer) ? peer : _peers[key] = new Peer();

    private sealed class Peer
    {
        public long Sightings { get; set; }

        public long? FirstHeight { get; set; }

        public ByteString? OtherProcess { get; set; }

        public Wire.Signed? Objection { get; set; }
    }
}

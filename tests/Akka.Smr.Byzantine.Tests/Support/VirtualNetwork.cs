using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Ledger.Verification;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Support;

/// <summary>Carries serialized frames in virtual time. A filter loses frames, or makes their sender a faulty validator.</summary>
internal sealed class VirtualNetwork(SimulatedWorld world)
{
    private readonly Dictionary<string, Port> _ports = [];

    public Func<TimeSpan> Delay { get; set; } = static () => TimeSpan.FromMilliseconds(5);

    /// <summary>Takes the sender, the receiver and a copy of the frame. Returns the frame to deliver, or null.</summary>
    public Func<string, string, Wire.Frame, Wire.Frame?> Filter { get; set; } = static (_, _, frame) => frame;

    public INetwork Attach(VerifyingKey key, string? node = null) => _ports[node ?? key.Name] = new Port(this, key, node ?? key.Name);

    public void Inject(string from, string to, Wire.Frame frame) => world.After(Delay(), "frame", () =>
    {
        var sender = _ports[from].Key;
        foreach (var port in _ports.Values.Where(port => port.Key.Name == to && port.Admitted.Contains(sender)))
            port.Receiver.Tell(new ReceivedFrame(new Link(port, sender), frame, static () => { }), ActorRefs.NoSender);
    });

    private sealed class Port(VirtualNetwork network, VerifyingKey key, string node) : INetwork
    {
        public VerifyingKey Key => key;

        public IActorRef Receiver { get; private set; } = null!;

        public HashSet<VerifyingKey> Admitted { get; private set; } = [];

        public void Connect(IActorRef receiver, IReadOnlyList<ValidatorEndpoint> validators, IEnumerable<VerifyingKey> clients) =>
            (Receiver, Admitted) = (receiver, [.. validators.Select(static one => one.Key), .. clients]);

        public void Send(VerifyingKey validator, Wire.Frame frame)
        {
            Assert.InRange(frame.CalculateSize(), 0, Limits.FrameBytes);
            if (network.Filter(node, validator.Name, Wire.Frame.Parser.ParseFrom(frame.ToByteArray())) is { } passed)
                network.Inject(node, validator.Name, passed);
        }

        public string? ProblemOf(VerifyingKey validator) => null;
    }

    private sealed record Link(Port Own, VerifyingKey Peer) : ILink
    {
        public void Send(Wire.Frame frame) => Own.Send(Peer, frame);
    }
}

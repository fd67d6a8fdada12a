using Akka.Event;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Messages;

/// <summary>From a replica whose group moves its members to the proxy on its node. The message is repeated.</summary>
/// <param name="IsInUse">False for a spare or a learner. The proxy then works like that of a node without a replica.</param>
internal sealed record LocalMembership(bool IsInUse) : ILocalMessage, IDeadLetterSuppression;

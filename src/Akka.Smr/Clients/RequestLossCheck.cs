using Akka.Actor;
using Akka.Event;
using Akka.Serialization;
using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.Clients;

/// <summary>
/// Warns about commands and queries that lose content in JSON. Only the sender can notice that, because replicas never see the original. A
/// bound serializer is not checked: a client may have one that only writes requests.
/// </summary>
internal sealed class RequestLossCheck(string group, IActorContext proxy)
{
    private readonly MessageCheck _sample = new();
    private readonly HashSet<Type> _reported = [];

    /// <summary>Checks a request if it is part of the sample, and logs at most one warning per type.</summary>
    public void Check(object request)
    {
        var serialization = proxy.System.Serialization;
        if (_sample.IsDue(request) && !_reported.Contains(request.GetType())
            && serialization.FindSerializerFor(request) is NewtonSoftJsonSerializer
            && MessageCheck.FindLoss(serialization, request) is { } loss)
        {
            _reported.Add(request.GetType());
            proxy.GetLogger().Warning("Group {0}: {1} The request arrives without this content. {2}", group, loss.Description, loss.Remedy);
        }
    }
}

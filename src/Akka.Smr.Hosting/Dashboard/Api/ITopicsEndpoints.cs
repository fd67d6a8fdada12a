using Akka.Actor;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>The routes of topics. Akka.Smr.Topics.Hosting implements them and depends on this package, so it is loaded by name.</summary>
internal interface ITopicsEndpoints
{
    private const string Package = "Akka.Smr.Topics.Hosting";

    /// <summary>The implementation; null if the application does not have the package.</summary>
    static ITopicsEndpoints? Installed { get; } =
        Type.GetType($"{Package}.TopicsEndpoints, {Package}") is { } type ? (ITopicsEndpoints?)Activator.CreateInstance(type) : null;

    bool HasTopics(ActorSystem system, string group);

    void Map(IEndpointRouteBuilder routes, JsonResponder responder, Func<HttpContext, string> groupOf);
}

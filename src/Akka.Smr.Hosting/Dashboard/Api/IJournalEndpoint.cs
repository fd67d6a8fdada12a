using Akka.Actor;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>
/// The route of a replicated journal's data. Akka.Smr.Persistence.Hosting implements it and depends on this package, so the implementation
/// is loaded by name.
/// </summary>
internal interface IJournalEndpoint
{
    private const string Package = "Akka.Smr.Persistence.Hosting";

    static Task<IResult> Handle(SmrClient group, HttpContext http) => Type.GetType($"{Package}.JournalEndpoint, {Package}") is { } type
        ? ((IJournalEndpoint)Activator.CreateInstance(type)!).Serve(group.System, group.Group, http)
        : throw new BadRequestException($"This node cannot show a journal. Add the package {Package}.", StatusCodes.Status404NotFound);

    Task<IResult> Serve(ActorSystem system, string group, HttpContext http);
}

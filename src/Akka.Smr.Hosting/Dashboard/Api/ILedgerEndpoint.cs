using Akka.Actor;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>The routes of a ledger. Akka.Smr.Ledger.Hosting implements them and depends on this package, so it is loaded by name.</summary>
internal interface ILedgerEndpoint
{
    private const string Package = "Akka.Smr.Ledger.Hosting";

    static Task<IResult> Handle(SmrClient group, HttpContext http) => Type.GetType($"{Package}.LedgerEndpoint, {Package}") is { } type
        ? ((ILedgerEndpoint)Activator.CreateInstance(type)!).Serve(group.System, group.Group, http)
        : throw new BadRequestException($"This node cannot serve a ledger. Add the package {Package}.", StatusCodes.Status404NotFound);

    Task<IResult> Serve(ActorSystem system, string group, HttpContext http);
}

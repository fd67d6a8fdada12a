using Akka.Event;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Projections;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>
/// The routes with which operators list and control projections and subscribers. An action changes the stored row, so it works on every
/// node that has started the projection, whichever node runs it.
/// </summary>
internal sealed class ProjectionRoutes(JsonResponder responder)
{
    private const string Prefix = "projections";
    private const string Parameter = "projection";

    private Smr Smr => Smr.Get(responder.Node.System);

    public static ProjectionView ViewOf(ProjectionStatus status) => new(
        status.Name, status.Version, status.Source, $"{status.State}".ToLowerInvariant(), status.Runner, status.Lag.TotalSeconds,
        Remedies.InCommands(status.Problem), status.IsDegraded)
    {
        IsSubscriber = status.IsSubscriber,
        IsPausedByOperator = status.IsPausedByOperator,
        FailingEvent = status.FailingEvent,
        Skipped = status.Skipped,
    };

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet($"/{Prefix}", responder.HandleStatus(_ =>
            Task.FromResult(Results.Json(new ProjectionsView([.. Smr.Projections().Select(ViewOf)]), RegionJson.Default))));
        MapAction(routes, "pause", static (projection, http) => WithoutCount(projection.Pause(http.RequestAborted)));
        MapAction(routes, "resume", static (projection, http) => WithoutCount(projection.Resume(http.RequestAborted)));
        MapAction(routes, "rebuild", static (projection, http) => WithoutCount(projection.Rebuild(http.RequestAborted)));
        MapAction(routes, "skip", static (projection, http) => WithoutCount(Skip(projection, http)));
        MapAction(routes, "retry-skipped", static async (projection, http) =>
            await projection.RetrySkipped(http.RequestAborted).ConfigureAwait(false));
    }

    private static async Task<int?> WithoutCount(Task action)
    {
        await action.ConfigureAwait(false);
        return null;
    }

    private static async Task Skip(ProjectionClient projection, HttpContext http)
    {
        var request = await Json.Read(http, RegionJson.Default.SkipRequest).ConfigureAwait(false);
        if (request.Key is not { Length: > 0 } key)
            throw new BadRequestException("key must be the failing_event that the route projections shows");
        await projection.Skip(key, http.RequestAborted).ConfigureAwait(false);
    }

    private void MapAction(IEndpointRouteBuilder routes, string verb, Func<ProjectionClient, HttpContext, Task<int?>> action)
    {
        var policies = new RouteValueDictionary { [Parameter] = new NotOfGroup(this) };
        var pattern = RoutePatternFactory.Parse($"/{Prefix}/{{{Parameter}}}/{verb}", defaults: null, policies);
        routes.Map(pattern, responder.Handle(http => Serve(http, verb, action))).WithMetadata(new HttpMethodMetadata([HttpMethods.Post]));
    }

    private async Task<IResult> Serve(HttpContext http, string verb, Func<ProjectionClient, HttpContext, Task<int?>> action)
    {
        var name = (string)http.Request.RouteValues[Parameter]!;
        var projection = Find(name);
        try
        {
            var applied = await action(projection, http).ConfigureAwait(false);
            return Results.Json(new ProjectionActionView(true, ViewOf(projection.Status), applied), RegionJson.Default);
        }
        catch (OperationRefusedException refused)
        {
            return Json.Failed(StatusCodes.Status409Conflict, "refused", refused.Message);
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            return Json.Failed(StatusCodes.Status504GatewayTimeout, "unknown", "The client has disconnected.");
        }
        catch (Exception failure) when (failure is not (BadRequestException or SmrRejectedException or SmrUnknownOutcomeException))
        {
            // The text of a foreign exception may quote a connection string, so only the log gets it.
            Logging.GetLogger(Smr.System, typeof(SqlProjection)).Warning(failure, "The action {0} of \"{1}\" has failed.", verb, name);
            var detail = $"The action {verb} of \"{name}\" has failed with {failure.GetType().Name}. This node's log has the exception.";
            return SqlErrors.IsTemporary(failure)
                ? Json.Failed(StatusCodes.Status504GatewayTimeout, "unknown", $"{detail} It is safe to repeat the request.")
                : Json.Failed(StatusCodes.Status409Conflict, "failed", detail);
        }
    }

    private ProjectionClient Find(string name)
    {
        var started = Smr.Projections().Select(static status => status.Name).ToList();
        return started.Contains(name)
            ? Smr.Projection(name)
            : throw new BadRequestException(
                $"This node has not started the projection or subscriber \"{name}\". It has [{string.Join(", ", started)}]. Send the "
                + "request directly to a node that starts it, and not through a load balancer. That node need not be the runner.",
                StatusCodes.Status404NotFound);
    }

    /// <summary>Leaves the route <c>projections/admin/resume</c> to a group that is named "projections".</summary>
    private sealed class NotOfGroup(ProjectionRoutes routes) : IRouteConstraint
    {
        public bool Match(
            HttpContext? httpContext, IRouter? route, string routeKey, RouteValueDictionary values, RouteDirection routeDirection) =>
            values[routeKey] is not "admin" || !routes.Smr.Groups.Any(static group => group.Name == Prefix);
    }
}

/// <summary>The projections and subscribers of a node.</summary>
internal sealed record ProjectionsView(IReadOnlyList<ProjectionView> Projections);

/// <summary>The request body of <c>skip</c>.</summary>
internal sealed record SkipRequest(string? Key);

/// <summary>The result of an action.</summary>
/// <param name="Done">Always true, as for other changes.</param>
/// <param name="Projection">The status after the action.</param>
/// <param name="Applied">The number of events that <c>retry-skipped</c> has applied; null for other actions.</param>
internal sealed record ProjectionActionView(bool Done, ProjectionView Projection, int? Applied);

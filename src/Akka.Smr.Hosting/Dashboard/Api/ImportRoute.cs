using Akka.Smr.Coordination;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Hosting.Dashboard.Access;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>Passes the steps of <c>smr import-etcd</c> to the coordination store. Only the tool connects to etcd.</summary>
internal static class ImportRoute
{
    public static async Task<IResult> Serve(SmrClient client, HttpContext http)
    {
        var request = await Json.Read(AuditLog.OmitBody(http), DashboardJson.Default.ImportRequest).ConfigureAwait(false);
        if (!client.System.TryGetExtension<Coordination.Coordination>(out var coordination) || coordination.Settings.Group != client.Group)
            throw new BadRequestException($"The group {client.Group} is not the coordination store.");
        try
        {
            var status = request switch
            {
                { Step: { } step } => coordination.Store.ExecuteAnySize<ImportStatus>(Parse(step, http), http.RequestAborted),
                { Compare: { } span } =>
                    coordination.Store.Query<ImportStatus>(CompareImport.Parser.ParseFrom(span), cancellationToken: http.RequestAborted),
                _ => throw new BadRequestException("step or compare is required"),
            };
            return Json.Of(new ImportView((await status.ConfigureAwait(false)).ToByteArray()));
        }
        catch (InvalidProtocolBufferException invalid)
        {
            throw new BadRequestException(invalid.Message);
        }
        catch (Exception refused) when (refused is StoreRefusedException
            or SmrRejectedException { Reason: SmrRejection.TooLarge or SmrRejection.NotHandled or SmrRejection.NotYetHandled })
        {
            return Json.Failed(StatusCodes.Status409Conflict, "failed", refused.Message);
        }
    }

    private static ImportStep Parse(byte[] bytes, HttpContext http)
    {
        var step = ImportStep.Parser.ParseFrom(bytes);
        if (step.Access is { } access)
        {
            var enabling = access.Enabled ? ", and enable authentication" : "";
            AuditLog.OmitBody(http, $"replace all users and roles with {access.Users.Count} and {access.Roles.Count}{enabling}");
        }

        return step;
    }
}

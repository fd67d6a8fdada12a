using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>The credentials of a client's call.</summary>
/// <param name="Token">The token, not yet checked.</param>
/// <param name="CommonName">The common name of a verified certificate.</param>
/// <param name="MayBeExpired">True if the call accepts a token whose only fault is its age.</param>
internal readonly record struct Credentials(string? Token, string? CommonName = null, bool MayBeExpired = false)
{
    private const string Bearer = "Bearer ";
    private const string CommonNameOid = "2.5.4.3";

    /// <summary>
    /// Marks the endpoints of a listener that accepts only the certificates of <c>tls.client-authorities</c>. An application's own
    /// listener may accept any certificate, and leave the check to its middleware.
    /// </summary>
    public static object VerifiedCertificates { get; } = new();

    public static Credentials Of(ServerCallContext context)
    {
        var http = context.GetHttpContext();
        var certificate = http.Connection.ClientCertificate;
        var isVerified = certificate is not null && http.GetEndpoint()?.Metadata.Contains(VerifiedCertificates) == true;
        return new Credentials(
            TokenOf(context.RequestHeaders), isVerified ? NameOf(certificate!) : null, MethodRules.AcceptsExpiredToken(context.Method));
    }

    // "token" has precedence, because an application that hosts the API may use "authorization" for its own scheme.
    private static string? TokenOf(Metadata headers) =>
        headers.GetValue("token") ?? headers.GetValue("authorization") switch
        {
            { } value when value.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) => value[Bearer.Length..],
            var value => value,
        };

    // GetNameInfo would fall back to other attributes, such as the organization.
    private static string? NameOf(X509Certificate2 certificate) => certificate.SubjectName.EnumerateRelativeDistinguishedNames()
        .FirstOrDefault(static part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonNameOid)
        ?.GetSingleElementValue();
}

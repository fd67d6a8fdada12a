using System.Security.Cryptography.X509Certificates;
using Akka.Event;

namespace Akka.Remote.Sockets.Tls;

/// <summary>
/// Drops Akka's warning that it has skipped an authority's certificate in a folder. Akka considers every certificate there as the node's
/// own, but authorities belong in that folder: in <c>ca.crt</c>, and in the node's chain.
/// </summary>
internal sealed class AuthorityWarningFilter(ILoggingAdapter log, IssuerFiles files) : ILoggingAdapter
{
    public ILogMessageFormatter Formatter => log.Formatter;

    public bool IsDebugEnabled => log.IsDebugEnabled;

    public bool IsInfoEnabled => log.IsInfoEnabled;

    public bool IsWarningEnabled => log.IsWarningEnabled;

    public bool IsErrorEnabled => log.IsErrorEnabled;

    public bool IsEnabled(LogLevel logLevel) => log.IsEnabled(logLevel);

    public void Log(LogLevel logLevel, Exception? cause, string format)
    {
        if (!IsAboutAuthority(format))
            log.Log(logLevel, cause, format);
    }

    public void Log(LogLevel logLevel, Exception? cause, LogMessage message)
    {
        // The application's formatter may change the text, as Serilog's does by quoting each value.
        if (!IsAboutAuthority(SemanticLogMessageFormatter.Instance.Format(message.Format, message.Parameters())))
            log.Log(logLevel, cause, message);
    }

    // Its basic constraints do not tell: by default, OpenSSL marks a node's self-signed certificate as an authority too.
    private static bool IsAuthority(X509Certificate2 certificate, X509Certificate2Collection all) =>
        certificate.Extensions.OfType<X509KeyUsageExtension>().Any(static usage => usage.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign))
        || all.Any(other => other.Issuer == certificate.Subject && other.Subject != certificate.Subject);

    private bool IsAboutAuthority(string message) => message.Contains(" in file 'ca.crt' was skipped: ", StringComparison.Ordinal)
        || (message.Contains(" was skipped: ", StringComparison.Ordinal) && files.ReadAll() is var all
            && all.Any(found => message.Contains(found.Thumbprint, StringComparison.Ordinal) && IsAuthority(found, all)));
}

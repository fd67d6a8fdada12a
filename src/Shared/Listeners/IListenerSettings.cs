namespace Akka.Shared.Listeners;

/// <summary>The settings that control access to a listener for another product's clients.</summary>
internal interface IListenerSettings
{
    /// <summary>The path of the listener's section, for error messages.</summary>
    string SectionPath { get; }

    string Hostname { get; }

    bool AllowsUnauthenticated { get; }

    TlsSettings Tls { get; }

    /// <summary>The passwords, by user name.</summary>
    IReadOnlyDictionary<string, string> Users { get; }
}

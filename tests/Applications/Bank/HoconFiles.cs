using Akka.Configuration;

namespace Bank;

internal static class HoconFiles
{
    /// <summary>Merges configuration files, highest priority first.</summary>
    public static Config Read(string[] files) =>
        files.Select(file => ConfigurationFactory.ParseString(File.ReadAllText(file))).Aggregate((over, under) => over.WithFallback(under));
}

namespace Akka.Smr.Runtime.Platforms;

/// <summary>Data that .NET takes from the operating system, and that small images omit. The numbers are sent to other nodes.</summary>
[Flags]
internal enum PlatformData
{
    None = 0,

    /// <summary>The rules of named time zones.</summary>
    TimeZones = 1,

    /// <summary>The ICU library. It has the cultures, their sort orders, and the mapping between Windows and IANA time zones.</summary>
    Icu = 2,
}

package io.fencewire.bus.message;

/** Anything that the roles of a node say to each other; carried by the codec of the bus. */
public sealed interface BusRecord
    permits ServerCommand,
        ServerAnswer,
        RoleMessage,
        SiblingMessage,
        RoleQuestion,
        RoleAnswer,
        GossipCommand,
        ApplicationQuestion,
        Delivery,
        ReaderMessage,
        RefreshMessage,
        Announcement,
        DirectMessage,
        HistoryMessage,
        SyncMessage,
        Undecodable {}
